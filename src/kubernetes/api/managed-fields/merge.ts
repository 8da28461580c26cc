// The two steps of server-side apply that change an object: merging the configuration in, and pruning what it dropped.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { cloneJson } from '../patch/json-patch.ts';
import { setOwn } from '../serializer/decode.ts';
import { FieldSet } from './field-set.ts';
import {
  childView,
  emptyLike,
  fieldKey,
  fieldsOf,
  isDeclared,
  isGranular,
  itemKey,
  itemsOf,
  itemView,
  type View,
} from './typed.ts';

/** Merges `config` into `live`. A null does not delete members that are owned separately. */
export function merge(view: View, live: unknown, config: unknown): unknown {
  if (live === undefined || live === null) return cloneJson(config);
  if (config === null && emptyLike(view, live)) return live;
  const liveItems = itemsOf(view, live);
  const configItems = itemsOf(view, config);
  if (liveItems && configItems) {
    for (const [key, item] of configItems) configItems.set(key, merge(itemView(view), liveItems.get(key), item));
    return interleave(view, live as unknown[], liveItems, configItems);
  }
  if (!isGranular(view, live) || !isGranular(view, config)) return cloneJson(config);
  const out: Record<string, unknown> = { ...live };
  for (const name of Object.keys(config)) {
    const liveValue = Object.hasOwn(live, name) ? live[name] : undefined;
    setOwn(out, name, merge(childView(view, name), liveValue, config[name]));
  }
  return out;
}

type Items = ReadonlyMap<string, unknown>;

/**
 * Applied items take the configuration's order, which matters for init containers and env. Other items keep their
 * places.
 */
function interleave(view: View, live: unknown[], liveItems: Items, applied: Items): unknown[] {
  // Each run is an item that exists already, preceded by the new items before it.
  const runs: { key: string; items: unknown[] }[] = [];
  let pending: unknown[] = [];
  for (const [key, item] of applied) {
    pending.push(item);
    if (!liveItems.has(key)) continue;
    runs.push({ key, items: pending });
    pending = [];
  }
  let next = 0;
  const placed = live.flatMap((item) => {
    const key = itemKey(view, item) as string;
    if (!applied.has(key)) return [item];
    const run = runs[next];
    if (run?.key !== key) return [];
    next++;
    return run.items;
  });
  return [...placed, ...runs.slice(next).flatMap(({ items }) => items), ...pending].flat();
}

/**
 * `value` without the members that are in `last` but not in `keep`. Owning something inside a declared field counts as
 * owning that field. It does not for list items: a container is removed even if another manager has set its image.
 */
export function remove(view: View, value: unknown, last: FieldSet, keep: FieldSet): unknown {
  const pruneMember = (key: string, child: View, member: unknown, declared: boolean): unknown => {
    const mine = last.children.get(key);
    if (!mine) return member;
    const retained = keep.children.get(key) ?? FieldSet.none;
    const isKept = declared ? !retained.empty : !mine.self || retained.self;
    if (isKept) return remove(child, member, mine, retained);
    // An empty list is not a field, so it is never removed for its own sake.
    const holdsOnlyEmptyLists = declared && !deepEqual(member, {}) && fieldsOf(child, member).empty;
    return holdsOnlyEmptyLists ? member : undefined;
  };
  if (itemsOf(view, value)) {
    const items = (value as unknown[])
      .map((item) => pruneMember(itemKey(view, item) as string, itemView(view), item, false))
      .filter((item) => item !== undefined);
    // Only custom objects can tell an emptied list from null.
    return view.schema && items.length === 0 && last.children.size > 0 ? null : items;
  }
  if (!isGranular(view, value)) return value;
  const out: Record<string, unknown> = {};
  for (const name of Object.keys(value)) {
    const member = pruneMember(fieldKey(name), childView(view, name), value[name], isDeclared(view, name));
    if (member !== undefined) setOwn(out, name, member);
  }
  // An object that loses its last member becomes null, which is how `affinity: null` removes the field.
  return Object.keys(out).length === 0 && Object.keys(value).length > 0 ? null : out;
}
