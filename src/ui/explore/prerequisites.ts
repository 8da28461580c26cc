// Adds what the changes need from the page's cluster, and a simulated one lacks: definitions and namespaces.

import type { Change } from '../../experiments/explore/scenario.ts';
import type { CustomResourceDefinition } from '../../kubernetes/api/generated/types.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { isDefinition } from './manifest-files.ts';
import { normalized } from './sent-object.ts';

export const objectsOf = (changes: readonly Change[]): KubernetesObject[] =>
  changes.flatMap((change) => ('apply' in change ? change.apply : []));

/** Those of the kinds that the changes or the program's strings name, unless a change has the definition itself. */
export function neededDefinitions(
  installed: readonly CustomResourceDefinition[],
  changes: readonly Change[],
  source: string,
): KubernetesObject[] {
  const objects = objectsOf(changes);
  const included = new Set(objects.filter(isDefinition).map(({ metadata }) => metadata.name));
  const strings = source.match(/(?<=['"`])[\w.-]+(?=['"`])/g) ?? [];
  const deleted = changes.flatMap((change) => ('delete' in change ? change.delete.split('/', 1) : []));
  const named = [...objects.map(({ kind = '' }) => kind), ...strings, ...deleted];
  const kinds = new Set(named.map((name) => name.toLowerCase().split('.')[0]));
  return installed
    .filter(({ metadata }) => !included.has(metadata.name))
    .filter(({ spec: { names } }) => [names.kind.toLowerCase(), names.plural].some((name) => kinds.has(name)))
    .map(normalized);
}

/** The first change that uses a namespace also creates it, unless it is `present` in the simulated cluster. */
export function withNamespaces(changes: readonly Change[], present: string): Change[] {
  const known = new Set([present, 'default', 'kube-system']);
  return changes.map((change) => {
    if (!('apply' in change)) return change;
    for (const { kind, metadata } of change.apply) if (kind === 'Namespace') known.add(metadata.name);
    const missing = new Set(change.apply.flatMap(({ metadata }) => metadata.namespace || [])).difference(known);
    for (const name of missing) known.add(name);
    const namespaces = [...missing].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
    return { ...change, apply: [...namespaces, ...change.apply] };
  });
}
