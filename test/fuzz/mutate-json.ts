// Random edits that keep a JSON document valid, so that they reach the code behind the parser.

import { pick, type Random, randomInt } from '../../src/base/env/random.ts';
import { mutateText } from './mutate.ts';

const otherValues: unknown[] = [
  null,
  true,
  0,
  7,
  '',
  'x',
  [],
  ['x'],
  [null],
  {},
  { x: null },
  { x: {} },
  { toString: 1 },
];

/** Every object and array in `value`. */
function containersOf(value: unknown): Record<string, unknown>[] {
  if (typeof value !== 'object' || value === null) return [];
  return [value as Record<string, unknown>, ...Object.values(value).flatMap(containersOf)];
}

/** Deletes, renames, adds or replaces a few members. Sometimes it damages the text instead. */
export function mutateJson(
  random: Random,
  document: object,
  keys: readonly string[],
  tokens: readonly string[],
): string {
  if (random.next() < 0.2) return mutateText(random, JSON.stringify(document, null, 2), tokens);
  const copy = structuredClone(document);
  const containers = containersOf(copy);
  for (let edits = 1 + randomInt(random, 3); edits > 0; edits--) {
    const container = pick(random, containers);
    const key = pick(random, [...Object.keys(container), pick(random, keys)]);
    const value = container[key];
    // Assignment would not create "__proto__".
    const set = (name: string, next: unknown) =>
      Object.defineProperty(container, name, { value: next, enumerable: true, configurable: true });
    pick(random, [
      () => delete container[key],
      () => set(mutateText(random, key, tokens), value),
      () => set(pick(random, keys), structuredClone(pick(random, otherValues))),
      () => set(key, structuredClone(pick(random, otherValues))),
      () => set(key, pick(random, tokens)),
      () => set(key, mutateText(random, typeof value === 'string' ? value : '', tokens)),
    ])();
  }
  return JSON.stringify(copy, null, 2);
}
