// The simulator that runs in a worker, or in the caller's thread. It settles a variant's baseline once, and runs each of
// its experiments on a fresh copy.

import { validateManifests } from '../input/validate.ts';
import type { Variant } from '../report.ts';
import type { Scenario } from '../scenario.ts';
import { type Baseline, prepareBaseline } from '../simulation/baseline.ts';
import { runWithRefusedObjects } from './refused-objects.ts';
import type { Simulator } from './simulator.ts';

export function createSimulator(): Simulator {
  let scenario: Scenario | undefined;
  /** The experiments of a variant come one after the other, so only the last baseline is kept. */
  let last: { key: string; baseline: Promise<Baseline> } | undefined;

  async function prepare(variant: Variant): Promise<Baseline> {
    if (!scenario) throw new Error('no scenario has been loaded');
    const key = JSON.stringify(variant);
    if (last?.key !== key) last = { key, baseline: prepareBaseline(scenario, variant) };
    return last.baseline;
  }

  return {
    validate: validateManifests,
    async load(next) {
      scenario = next;
      last = undefined;
    },
    async experiment(variant, disruptions) {
      const baseline = await prepare(variant);
      const world = await baseline.open();
      try {
        return await runWithRefusedObjects(world, baseline, disruptions);
      } finally {
        await world.stop();
      }
    },
    async startingState(variant) {
      return (await prepare(variant)).state;
    },
  };
}
