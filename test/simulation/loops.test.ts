// Tests the controller simulation itself: scenarios pass without faults, and broken controllers are detected.

import { expect, test } from 'vitest';
import { pods } from '../../src/kubernetes/client/index.ts';
import type { Scenario } from './loops/scenario.ts';
import { runLoops, scenarios } from './loops/world.ts';

test.each(Object.keys(scenarios))('scenario "%s" ends as expected without faults', async (name) => {
  const story = scenarios[name as keyof typeof scenarios];
  for (const seed of [1, 2, 3]) await expect(runLoops(seed, { faults: false, story })).resolves.toBeUndefined();
});

test('reports a missing controller with the seed and the injected faults', async () => {
  const story: Scenario = (stage) => ({ ...scenarios.completions(stage), controllers: ['replicaset-controller'] });
  await expect(runLoops(7, { story })).rejects.toThrow(/^seed 7 .*it ends as .*"enough":false.*new: Job it/s);
});

test('reports an invariant violation even if the final state is correct', async () => {
  const story: Scenario = (stage) => {
    // Imitates a controller that ignores maxUnavailable.
    const hasty = async () => {
      for (const { metadata } of stage.mirror.all(pods)) await stage.client.delete(pods, metadata);
    };
    const rollout = scenarios.rollout(stage);
    return { ...rollout, user: () => rollout.user().then(hasty) };
  };
  await expect(runLoops(1, { faults: false, story })).rejects.toThrow(/pods serve, with maxUnavailable/);
});

test.each([1164, 1231, 1246, 2072, 2152, 2174, 5939])('extra seed %i covers a rare order of events', async (seed) => {
  await expect(runLoops(seed)).resolves.toBeUndefined();
});
