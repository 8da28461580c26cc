// Runs a World until a scenario's workloads have come as far as they will.

import { Quiescence } from '../../../base/env/simulated/quiescence.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { pods } from '../../../kubernetes/client/index.ts';
import { isPodReady } from '../../../kubernetes/controllers/shared/pods.ts';
import type { World } from './world.ts';

/** Changes are examined in batches of this many ms. */
const stepMs = 250;
/** A pod that takes longer to start is judged as it is. */
const horizonMs = 3_600_000;

/** Runs to rest, to the end of the budget, or until `isDone`, which is called after every batch of changes. */
export async function settle(world: World, isDone?: () => Promise<boolean>): Promise<void> {
  const { simulation } = world;
  const quiescence = new Quiescence(() => simulation.now(), horizonMs);
  // Only a new maximum counts, so pods that keep crashing do not prolong it.
  let mostProgress = -1;
  let hasChanged = false;
  const unsubscribe = world.onChange(() => {
    hasChanged = true;
  });
  while (!world.overrun && !(await isDone?.())) {
    // A slow cycle may need longer than the horizon to be recognized.
    const progress = progressOf(world) + world.cycles.turns;
    if (progress > mostProgress) quiescence.progressed();
    mostProgress = Math.max(mostProgress, progress);
    if (await quiescence.run(simulation, () => hasChanged)) break;
    hasChanged = false;
    await simulation.runUntil(() => world.overrun !== undefined, stepMs);
  }
  unsubscribe();
}

const isWorking = (world: World, pod: Pod) =>
  isPodReady(pod) && !pod.metadata.deletionTimestamp && world.isServing(pod.metadata.uid ?? '');

function progressOf(world: World): number {
  const live = world.all(pods).filter(({ status }) => status?.phase !== 'Failed');
  return live.filter(({ spec }) => spec.nodeName).length + live.filter((pod) => isWorking(world, pod)).length;
}
