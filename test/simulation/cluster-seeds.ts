// The seeds that npm test runs under faults, in four files so that they share the cores.

import { describe, expect } from 'vitest';
import { runWorld } from './cluster-world.ts';
import { testBatch } from './seed-batch.ts';
import { seedCount } from './seed-count.ts';

const seeds = seedCount(40);
const batch = 5;

/** Defines the tests of one quarter (0 to 3): every fourth batch of seeds. */
export function seedsUnderFaults(quarter: number): void {
  describe('converges to the fault-free state despite kills, partitions and clock skew', () => {
    for (let first = 1 + quarter * batch; first <= seeds; first += 4 * batch) {
      const last = Math.min(first + batch - 1, seeds);
      testBatch((first - 1) / batch)(`seeds ${first} to ${last}`, { timeout: 600_000 }, async () => {
        for (let seed = first; seed <= last; seed++) {
          const { final, expected, log } = await runWorld(seed, { faults: true });
          expect(final, `seed ${seed}\n${log.join('\n')}`).toEqual(expected);
        }
      });
    }
  });
}
