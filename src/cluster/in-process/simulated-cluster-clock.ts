// Controls cluster time in a simulation. As on the other hosts, a pause stops it, and holds up a fast-forward.

import type { Simulation } from '../../base/env/simulated/simulation.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import type { Host } from '../assembly/host.ts';

/** Cluster time is a sum of fractions, so it may fall this much short of a target. */
const roundingMs = 0.01;

export type SimulatedClusterClock = Omit<Host<unknown>['clock'], 'fastForward'> & {
  /** `run` lets virtual time pass. By default, it fires every heartbeat. */
  fastForward(milliseconds: number, run?: (milliseconds: number) => Promise<void>): Promise<void>;
};

export function simulatedClusterClock(simulation: Simulation): SimulatedClusterClock {
  const { clock } = simulation;
  const subscribers = new Set<() => void>();

  function subscribe(callback: () => void): () => void {
    subscribers.add(callback);
    return () => subscribers.delete(callback);
  }

  const nextChange = () =>
    new Promise<void>((resolve) => {
      const unsubscribe = subscribe(() => {
        unsubscribe();
        resolve();
      });
    });

  return {
    now: clock.now,
    timeSync: simulation.timeSync,
    rate: 1,
    get paused() {
      return simulation.paused;
    },
    behind: 0,
    slowdown: 1,
    setRate: () => {},
    async fastForward(milliseconds, run = (remaining) => simulation.run(remaining)) {
      const target = monotonic(clock) + milliseconds;
      do {
        while (simulation.paused && target > monotonic(clock)) await nextChange();
        await run(Math.max(0, target - monotonic(clock)));
      } while (target - monotonic(clock) > roundingMs);
    },
    subscribe,
    setPaused(paused) {
      simulation.setPaused(paused);
      for (const subscriber of [...subscribers]) subscriber();
    },
  };
}
