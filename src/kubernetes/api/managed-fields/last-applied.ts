// Migration from client-side to server-side apply: kubectl takes over the fields in the last-applied annotation without
// a conflict, and the annotation is kept in sync (apimachinery, util/managedfields/internal: lastappliedmanager.go,
// lastappliedupdater.go). Other managers are unaffected.

import { attempt } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { FieldSet } from './field-set.ts';
import { type ManagedObject, withoutOwners } from './owners.ts';
import { compare, fieldsOf, type View } from './typed.ts';

const annotation = 'kubectl.kubernetes.io/last-applied-configuration';
const kubectl = 'kubectl';

/** The fields that are unchanged since the last client-side apply. */
export function lastAppliedCovers(view: View, live: ManagedObject, manager: string): FieldSet {
  if (manager !== kubectl) return FieldSet.none;
  const text = live.metadata.annotations?.[annotation];
  if (!text) return FieldSet.none;
  const applied: unknown = attempt(() => JSON.parse(text));
  if (applied === undefined) return FieldSet.none;
  if (!isObject(applied) || applied['apiVersion'] !== live.apiVersion) return FieldSet.none;
  const { added, modified, removed } = compare(view, applied, withoutOwners(live));
  return fieldsOf(view, applied).difference(modified).difference(added).difference(removed);
}

/** Updates the last-applied annotation after kubectl's apply, if the object has one. */
export function syncLastApplied<T extends ManagedObject>(result: T, config: ManagedObject, manager: string): T {
  const annotations = result.metadata?.annotations;
  if (manager !== kubectl || !annotations?.[annotation]) return result;
  const { [annotation]: _own, ...others } = config.metadata.annotations ?? {};
  const metadata = { ...config.metadata, ...(config.metadata.annotations && { annotations: others }) };
  const text = `${JSON.stringify(withSortedKeys({ ...config, metadata }))}\n`;
  return {
    ...result,
    metadata: { ...result.metadata, annotations: { ...annotations, [annotation]: text } },
  };
}

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, withSortedKeys(value[key])]),
  );
}
