// The whole control plane in virtual time: it reaches the desired state, and runs are deterministic per seed.
// cluster-seeds.ts adds faults.

import { expect, test } from 'vitest';
import { runWorld } from './cluster-world.ts';

// One seed per scenario.
test.each([1, 4, 5])('reaches the desired state without faults: seed %i', { timeout: 120_000 }, async (seed) => {
  const { final, expected, log } = await runWorld(seed, { faults: false });
  expect(final, log.join('\n')).toEqual(expected);
});

test('the same seed gives the same run', { timeout: 120_000 }, async () => {
  const [first, second] = [await runWorld(1, { faults: true }), await runWorld(1, { faults: true })];
  expect(second.log).toEqual(first.log);
});
