// The references of any object, for the object graph and the editor.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { addonRules } from '../addons/reference-registry.ts';
import type { KubeObject } from '../object.ts';
import { builtInRules } from '../rules/built-in-rules.ts';
import { Field } from '../rules/field.ts';
import { dataReferences, podSpecReferences } from '../rules/pod-rules.ts';
import { clusterScoped, type KindRules, namesAt, type Reference } from '../rules/reference.ts';

const rules = new Map(Object.entries({ ...builtInRules, ...addonRules }));

export const rulesOf = (object: KubeObject): KindRules => rules.get(qualifiedKind(object)) ?? {};

/** A pod, or the pod template of a workload. */
export function podOf(object: KubeObject): Field | undefined {
  if (qualifiedKind(object) === 'Pod') return new Field(object);
  const { podTemplate } = rulesOf(object);
  return podTemplate ? new Field(object).get(podTemplate) : undefined;
}

function cached<T>(find: (object: KubeObject, root: Field) => T[] | undefined): (object: KubeObject) => T[] {
  const cache = new WeakMap<KubeObject, T[]>();
  return (object) => getOrInsert(cache, object, () => find(object, new Field(object)) ?? []);
}

/** The references outside the pod spec. */
export const objectReferences = cached((object, root) => rulesOf(object).references?.(root));

/** The references of the pod spec that the graph can draw. */
export const podDataReferences = cached((object, root) =>
  podOf(object)
    ?.all('spec')
    .flatMap((spec) => dataReferences(spec, root)),
);

export const allReferences = cached((object, root): Reference[] => [
  ...namesAt(root, 'metadata.namespace', 'Namespace', clusterScoped),
  ...objectReferences(object),
  ...(podOf(object)?.all('spec') ?? []).flatMap((spec) => podSpecReferences(spec, root)),
]);
