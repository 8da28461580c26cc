// Patches that read as a fragment of the manifest. They are JSON merge patches (RFC 7386), except that an item of
// `mergedLists` is merged into the item with its name or port. A strategic merge patch would need
// directives to replace any other list.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';

type Fields = Record<string, unknown>;

const mergedLists = ['containers', 'initContainers', 'ports', 'webhooks'];

const isMerged = (field: string, value: unknown): value is Fields[] =>
  mergedLists.includes(field) && Array.isArray(value);

const mergeKeyOf = (item: Fields) => ['name', 'containerPort', 'port'].find((key) => key in item)!;

/** The merged lists must have the same items in both, in the same order. */
export function createPatch(from: unknown, to: unknown, field = ''): unknown {
  if (isMerged(field, from) && isMerged(field, to)) {
    return from.flatMap((item, index) => {
      if (deepEqual(item, to[index])) return [];
      const key = mergeKeyOf(item);
      return { [key]: item[key], ...(createPatch(item, to[index]) as Fields) };
    });
  }
  if (!isObject(from) || !isObject(to)) return to ?? null;
  const changed = Object.keys({ ...from, ...to }).filter((key) => !deepEqual(from[key], to[key]));
  // A field such as `replicas` would be overlooked after a long template.
  changed.sort((a, b) => Number(isObject(to[a])) - Number(isObject(to[b])));
  return Object.fromEntries(changed.map((key) => [key, createPatch(from[key], to[key], key)]));
}

export function applyPatch(document: unknown, patch: unknown, field = ''): unknown {
  if (isMerged(field, document) && isMerged(field, patch)) {
    return document.map((item) => {
      const key = mergeKeyOf(item);
      return applyPatch(item, patch.find((each) => each[key] === item[key]) ?? {});
    });
  }
  if (!isObject(patch)) return patch;
  const result: Fields = isObject(document) ? { ...document } : {};
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else result[key] = applyPatch(result[key], value, key);
  }
  return result;
}
