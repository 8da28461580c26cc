// Correlates new and old values, so that unchanged ones are not validated again (apiserver/pkg/cel/common/equality.go).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { itemsOf, propertyOf, valuesOf } from '../../api/cel/schema-types.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';

/** Finds the old value of a list item. Only the items of a list with keys have one. */
export function oldItems(list: JSONSchemaProps, old: unknown): (item: unknown) => unknown {
  const keys = list['x-kubernetes-list-map-keys'];
  if (!keys || !Array.isArray(old)) return () => undefined;
  const keyOf = (item: unknown) => {
    if (!isObject(item)) return undefined;
    return JSON.stringify(keys.map((key) => item[key]));
  };
  // Reversed, so that the first of several items with the same key wins.
  const byKey = new Map(old.toReversed().map((item) => [keyOf(item), item]));
  return (item) => byKey.get(keyOf(item));
}

/** Ignores the order of map lists. As upstream, an object with a field outside the schema counts as changed. */
export function isUnchanged(value: unknown, old: unknown, schema: JSONSchemaProps | undefined): boolean {
  if (!schema || old === undefined) return false;
  if (Array.isArray(value) && Array.isArray(old) && schema['x-kubernetes-list-map-keys']) {
    const oldItemOf = oldItems(schema, old);
    return value.length === old.length && value.every((item) => isUnchanged(item, oldItemOf(item), itemsOf(schema)));
  }
  if (!isObject(value) || !isObject(old)) return deepEqual(value, old);
  const keys = Object.keys(value);
  return (
    keys.length === Object.keys(old).length &&
    keys.every((key) => isUnchanged(value[key], old[key], propertyOf(schema, key) ?? valuesOf(schema)))
  );
}
