// Pseudo-random choices that do not change when other items are added or removed.

import { createHash } from 'node:crypto';

export function shuffled(items: string[], seed: number): string[] {
  const hashOf = (item: string) => createHash('sha256').update(`${seed} ${item}`).digest('hex');
  return items
    .map((item) => ({ item, hash: hashOf(item) }))
    .sort((a, b) => (a.hash < b.hash ? -1 : 1))
    .map(({ item }) => item);
}

/** `count` of the items, as drawn by the seed. Without a seed, all of them. */
export const sample = (items: string[], count: number, seed: number | undefined): string[] =>
  seed === undefined ? items : shuffled(items, seed).slice(0, count);
