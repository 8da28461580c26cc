// Recovers what the user sent from a stored object, to which controllers and the API server have added.

import { deepEqual } from '../../base/lib/deep-equal.ts';
import { isObject } from '../../base/lib/is-object.ts';
import type { ManagedFieldsEntry } from '../../kubernetes/api/generated/types.ts';
import { FieldSet } from '../../kubernetes/api/managed-fields/field-set.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';
import { withoutServerFields } from '../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';

/** Whether the key of a field set, "k:" and the identifying fields or "v:" and the value, names this item of a list. */
function namesItem(key: string, item: unknown): boolean {
  const named = JSON.parse(key.slice(2));
  if (key.startsWith('v:')) return deepEqual(named, item);
  return isObject(item) && Object.entries(named).every(([name, value]) => deepEqual(item[name], value));
}

/** As structured-merge-diff's ExtractItems. */
function extract(value: unknown, { children }: FieldSet): unknown {
  if (children.size === 0) return value;
  if (Array.isArray(value)) {
    return value.flatMap((item) => {
      const [key, fields] = [...children].find(([key]) => namesItem(key, item)) ?? [];
      if (!key || !fields) return [];
      if (key.startsWith('v:')) return [item];
      return [{ ...JSON.parse(key.slice(2)), ...(extract(item, fields) as object) }];
    });
  }
  if (!isObject(value)) return value;
  const members = Object.entries(value).flatMap(([name, member]) => {
    const fields = children.get(`f:${name}`);
    return fields ? [[name, extract(member, fields)]] : [];
  });
  return Object.fromEntries(members);
}

/** Without status, server fields and defaults, so that a stored object can be compared with a manifest. */
export const normalized = (object: KubernetesObject): KubernetesObject =>
  withoutServerFields(object as KubeObject) as KubernetesObject;

/** The object with only the fields that the selected field managers own. */
export function sentObject(stored: KubernetesObject, isSender: (manager: string) => boolean): KubernetesObject {
  const { apiVersion, kind, metadata } = stored;
  const entries: ManagedFieldsEntry[] = metadata.managedFields ?? [];
  const fields = entries
    .filter(({ manager = '', subresource }) => subresource !== 'status' && isSender(manager))
    .reduce((all, { fieldsV1 }) => all.union(FieldSet.fromJson(fieldsV1)), FieldSet.none);
  const owned = (fields.empty ? {} : extract(stored, fields)) as Partial<KubernetesObject>;
  const { name, namespace } = metadata;
  return normalized({
    apiVersion,
    kind,
    ...owned,
    metadata: { name, ...(namespace && { namespace }), ...owned.metadata },
  });
}
