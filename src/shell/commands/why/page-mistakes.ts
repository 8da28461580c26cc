// Stores, for `why`, the latest mistake that the preview found in each site's page, until that page is reloaded.

import type { PageMistake } from '../../../explain/cluster-reader.ts';

const byCluster = new WeakMap<object, Map<string, PageMistake>>();

export function pageMistakesOf(cluster: object | undefined): Map<string, PageMistake> {
  if (!cluster) return new Map();
  const mistakes = byCluster.get(cluster) ?? new Map();
  byCluster.set(cluster, mistakes);
  return mistakes;
}
