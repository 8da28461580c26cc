// Map.groupBy, which Node 20 does not have.

import { pushTo } from './maps.ts';

/** Groups items by key, preserving their order. */
export function groupBy<K, T>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    pushTo(groups, key, item);
  }
  return groups;
}
