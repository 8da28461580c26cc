// How the time of a run passes. A command needs real time, and everything else runs in virtual time.

import { Quiescence } from '../../../base/env/simulated/quiescence.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';

/** Each method runs the simulation. */
export interface Pace {
  finish<T>(work: Promise<T>): Promise<T>;
  /** Until the cluster has come to rest, or `until` holds. False if it still changes when the time is up. */
  settle(until: () => boolean): Promise<boolean>;
  /** The same while a fault lasts, during which a correct program may keep retrying. It gives up much sooner. */
  endure(until: () => boolean): Promise<void>;
  /** For as long as a long outage lasts, or until `until` holds. */
  stall(until: () => boolean): Promise<void>;
  /** Called for each write that counts as activity. */
  changed(): void;
}

/** Longer than the longest backoff of a work queue, 1000 s. */
const settleMs = 20 * 60_000;
const furtherWaits = 3;
const endureMs = 30_000;
/** Longer than the five minutes after which a controller's expectations expire. */
const stallMs = 6 * 60_000;

export function virtualPace(simulation: Simulation): Pace {
  let quiescence: Quiescence | undefined;
  /** Returns the ms until the last change. */
  async function rest(horizonMs: number, until: () => boolean): Promise<number> {
    const start = simulation.now();
    quiescence = new Quiescence(() => simulation.now(), horizonMs);
    await quiescence.run(simulation, until);
    return quiescence.lastChange - start;
  }
  return {
    finish: (work) => simulation.finish(work),
    async settle(until) {
      if ((await rest(settleMs, until)) <= settleMs / 2) return true;
      // A late change may be one of an endless series, which leaves no further wait without a change.
      for (let i = 0; i < furtherWaits; i++) if ((await rest(settleMs, until)) === 0) return true;
      return false;
    },
    async endure(until) {
      await rest(endureMs, until);
    },
    async stall(until) {
      let isOver = false;
      const cancel = simulation.after(stallMs, () => {
        isOver = true;
      });
      await simulation.runUntilIdle({ limit: stallMs, until: () => isOver || until(), isIsolated: true });
      cancel();
    },
    changed: () => quiescence?.changed(),
  };
}
