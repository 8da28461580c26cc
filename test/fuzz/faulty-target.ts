// A target with one fault of each kind, in the order of its seeds from 1, to test the fuzzer itself.

import { seededRandom } from '../../src/base/env/random.ts';
import type { FuzzTarget } from './target.ts';

function fill(next: () => unknown): void {
  const kept: unknown[] = [];
  while (true) kept.push(next());
}

const recurse = (): number => recurse() + 1;

const behaviours = [
  () => 'accepted',
  () => Promise.reject(new Error('a refusal')),
  recurse,
  () => Promise.reject(new Error('wrapped', { cause: new TypeError('a fault') })),
  () => new Promise(() => {}),
  () => /^(a+)+$/.test(`${'a'.repeat(60)}!`),
  () => fill(() => new Uint8Array(2 ** 24).fill(1)),
  () => fill(() => new Array(2 ** 16).fill(0.5)),
  () => 'accepted',
];

export default {
  generate(random) {
    const first = random.next();
    return behaviours.findIndex((_, index) => seededRandom(index + 1).next() === first);
  },
  run: (index) => behaviours[index]?.(),
} satisfies FuzzTarget<number>;
