// What each selector of a file matches in the cluster.

import type { ManifestFile } from '../manifest.ts';
import type { KubeObject } from '../object.ts';
import { isPodTemplate } from './entries.ts';
import { matching, type Resolver } from './resolver.ts';

export interface SelectorMatches {
  /** Identifies the selector while lines move. */
  id: string;
  line: number;
  kind: string;
  title: string;
  objects: KubeObject[];
}

/** Yields before each selector. */
export function* selectorMatchesIn(resolver: Resolver, file: ManifestFile): Generator<void, SelectorMatches[]> {
  const found: SelectorMatches[] = [];
  for (const usage of resolver.usagesIn(file)) {
    const { from, reference } = usage;
    if (reference.by !== 'selector' || !reference.selector || !resolver.isLoaded(reference.kind)) continue;
    yield;
    const { selector, kind, field, own } = reference;
    const matched = own ? matching(selector, resolver.inScope(usage)) : resolver.targets(usage);
    const inCluster = matched.filter((entry) => !entry.source && !isPodTemplate(entry));
    const objects = inCluster.map(({ object }) => object);
    const noun = /^(Pod|Node|Namespace)$/.test(kind) ? kind.toLowerCase() : kind;
    const pending = objects.length === 0 && matched.length > 0 ? ' yet' : '';
    found.push({
      id: [file.name, from.kind, from.namespaces[0], from.names[0], ...field.path].join(' '),
      line: from.source.manifest.locate(field.path, 'key').line,
      kind,
      title: `matches ${objects.length || 'no'} ${noun}${objects.length === 1 ? '' : 's'}${pending}`,
      objects,
    });
  }
  return found;
}
