// What the preview has seen, for `why`: the latest mistake of each site's page, until that is loaded again.

import type { PageMistake } from '../../../explain/cluster-reader.ts';

const byCluster = new WeakMap<object, Map<string, PageMistake>>();

export function pageMistakesOf(cluster: object | undefined): Map<string, PageMistake> {
  if (!cluster) return new Map();
  const mistakes = byCluster.get(cluster) ?? new Map();
  byCluster.set(cluster, mistakes);
  return mistakes;
}
