// The three-way merge of an upgrade. Unlike in `kubectl apply`, the live object wins a conflict.

import { isObject } from '../../base/lib/is-object.ts';
import { containsFields, semanticEqual } from '../../kubernetes/client/equality.ts';

/** A list of containers, ports, variables or the like, by name. Undefined for any other value. */
function byName(list: unknown): Record<string, unknown> | undefined {
  if (!Array.isArray(list) || !list.every((item) => typeof item?.name === 'string')) return undefined;
  const items = Object.fromEntries(list.map((item) => [`name=${item.name}`, item]));
  return Object.keys(items).length === list.length ? items : undefined;
}

/** Applies the changes from `previous` to `next` to those fields of `live` that the user has not changed. */
export function mergeUpgrade(previous: unknown, next: unknown, live: unknown): unknown {
  if (semanticEqual(previous, next)) return live;
  if (isObject(next) && isObject(live)) {
    const base = isObject(previous) ? previous : {};
    const merged = Object.keys({ ...live, ...next }).map((key) => [key, mergeUpgrade(base[key], next[key], live[key])]);
    return Object.fromEntries(merged.filter(([, value]) => value !== undefined));
  }
  const [base, nextItems, liveItems] = [previous ?? [], next ?? [], live].map(byName);
  if (base && nextItems && liveItems) return Object.values(mergeUpgrade(base, nextItems, liveItems) as object);
  const isUnchanged = previous === undefined ? live === undefined : containsFields(live, previous);
  return isUnchanged ? next : live;
}
