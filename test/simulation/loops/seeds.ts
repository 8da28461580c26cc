// The controller simulation seeds for `npm test`, split over two files to run in parallel. Use `npm run simulate --
// --loops` for long runs.

import { describe } from 'vitest';
import { testBatch } from '../seed-batch.ts';
import { runLoops } from './world.ts';

const seeds = 200;
const batch = 25;

/** Defines the tests of one half (0 or 1): every other batch of seeds. */
export function loopsUnderFaults(half: number): void {
  describe('controllers keep their invariants and converge despite network faults and crashes', () => {
    for (let first = 1 + half * batch; first <= seeds; first += 2 * batch)
      testBatch((first - 1) / batch)(`seeds ${first} to ${first + batch - 1}`, { timeout: 600_000 }, async () => {
        for (let seed = first; seed < first + batch; seed++) await runLoops(seed);
      });
  });
}
