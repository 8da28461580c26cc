// The simulation of the loops itself: its stories end as written down when nothing disturbs them, and it notices loops that are wrong.

import { expect, test } from 'vitest';
import { pods } from '../../src/client/index.ts';
import type { Story } from './loops/story.ts';
import { runLoops, stories } from './loops/world.ts';

test.each(Object.keys(stories))('undisturbed, the story "%s" ends as expected', async (name) => {
  const story = stories[name as keyof typeof stories];
  for (const seed of [1, 2, 3]) await expect(runLoops(seed, { faults: false, story })).resolves.toBeUndefined();
});

test('a loop that is missing is noticed, with the seed and what was done to the run', async () => {
  const story: Story = (stage) => ({ ...stories.completions(stage), controllers: ['replicaset-controller'] });
  await expect(runLoops(7, { story })).rejects.toThrow(/^seed 7 .*it ends as .*"enough":false.*new: Job it/s);
});

test('so is a broken invariant, though all ends well', async () => {
  const story: Story = (stage) => {
    // as a controller would that takes no heed of maxUnavailable
    const hasty = async () => {
      for (const { metadata } of stage.mirror.all(pods)) await stage.client.delete(pods, metadata);
    };
    const rollout = stories.rollout(stage);
    return { ...rollout, user: () => rollout.user().then(hasty) };
  };
  await expect(runLoops(1, { faults: false, story })).rejects.toThrow(/pods serve, with maxUnavailable/);
});

test.each([1164, 1231, 1246, 2072, 2152, 2174, 5939])(
  'seed %i, beyond those of every run, has a rare order of events',
  async (seed) => {
    await expect(runLoops(seed)).resolves.toBeUndefined();
  },
);
