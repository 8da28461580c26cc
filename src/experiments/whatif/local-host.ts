// The host of `whatif` for a shell without the page's workers, as under Node. Simulations run on the shell's own thread.
// If that shell is itself part of a simulation, they take none of its virtual time.

import { runNested } from '../../base/env/simulated/nested.ts';
import { createSimulator } from './experiment/create-simulator.ts';
import type { Run, SimulatorPool, WhatIfHost } from './host.ts';

/** A call in progress cannot be interrupted, but it is only one experiment. */
function openLocalPool(): SimulatorPool {
  const simulator = createSimulator();
  return {
    simulators: [
      {
        validate: (...args) => runNested(() => simulator.validate(...args)),
        load: (...args) => runNested(() => simulator.load(...args)),
        experiment: (...args) => runNested(() => simulator.experiment(...args)),
        startingState: (...args) => runNested(() => simulator.startingState(...args)),
      },
    ],
    close() {},
  };
}

const lastRuns = new WeakMap<object, Run>();

/** Hosts with the same `owner`, such as a cluster, share their last run. */
export const localHost = (owner: object): WhatIfHost => ({
  openPool: openLocalPool,
  lastRun: async () => lastRuns.get(owner),
  saveRun: async (run) => void lastRuns.set(owner, run),
});
