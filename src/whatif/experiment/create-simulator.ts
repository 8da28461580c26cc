// The simulator that runs in a worker, or in the caller's thread. It settles each seed's baseline once, and runs every
// experiment on a fresh copy of it.

import { getOrInsert } from '../../lib/maps.ts';
import { validateManifests } from '../input/validate.ts';
import type { Scenario } from '../scenario.ts';
import { type Baseline, prepareBaseline } from '../simulation/baseline.ts';
import { runExperiment } from './experiment.ts';
import type { Simulator } from './simulator.ts';

export function createSimulator(): Simulator {
  let loaded: { scenario: Scenario; baselines: Map<number, Promise<Baseline>> } | undefined;

  async function prepare(seed: number): Promise<{ scenario: Scenario; baseline: Baseline }> {
    if (!loaded) throw new Error('no scenario has been loaded');
    const { scenario, baselines } = loaded;
    return { scenario, baseline: await getOrInsert(baselines, seed, () => prepareBaseline(scenario, seed)) };
  }

  return {
    validate: validateManifests,
    async load(scenario) {
      loaded = { scenario, baselines: new Map() };
    },
    async experiment(seed, disruptions) {
      const { scenario, baseline } = await prepare(seed);
      const world = await baseline.open();
      try {
        return await runExperiment(world, scenario, disruptions);
      } finally {
        await world.stop();
      }
    },
    async startingState(seed) {
      return (await prepare(seed)).baseline.state;
    },
  };
}
