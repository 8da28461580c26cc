// How the fields of a mapping were written in YAML, which affects the result of a strategic merge patch.

import { type Document, isAlias, isMap, isScalar, isSeq } from 'yaml';
import { isObject } from '../../../base/lib/is-object.ts';

/** `empty` is a key without a value, as opposed to an explicit null. */
type Style = 'plain' | 'quoted' | 'empty';

const styles = new WeakMap<object, Map<string, Style>>();

export const styleOf = (mapping: object, key: string): Style | undefined => styles.get(mapping)?.get(key);

/** `value` is the JSON value of `written`. */
export function recordStyles(document: Document, value: unknown, written: unknown = document.contents): void {
  const resolve = (node: unknown) => (isAlias(node) ? node.resolve(document) : node);
  const node = resolve(written);
  if (isSeq(node) && Array.isArray(value))
    for (const [index, item] of node.items.entries()) recordStyles(document, value[index], item);
  if (!isMap(node) || !isObject(value)) return;
  const own = new Map<string, Style>();
  styles.set(value, own);
  for (const pair of node.items) {
    const key = String(pair.key);
    const child = resolve(pair.value);
    if (!child) own.set(key, 'empty');
    else if (!isScalar(child)) recordStyles(document, value[key], child);
    else if (child.type !== 'PLAIN') own.set(key, 'quoted');
    else own.set(key, child.source ? 'plain' : 'empty');
  }
}

/** A field keeps its original style, and a new field has that of the patch. */
export function inheritStyles<T extends object>(merged: T, original: object, patch: object): T {
  const inherited = new Map(styles.get(patch));
  for (const [key, style] of styles.get(original) ?? []) inherited.set(key, style);
  styles.set(merged, inherited);
  return merged;
}
