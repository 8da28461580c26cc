// Lets a test await the same calls in virtual and in real time.

import type { Clock } from '../../../src/base/env/clock.ts';
import type { Simulation } from '../../../src/base/env/simulated/simulation.ts';

export interface Time {
  clock: Clock;
  /** Lets time pass until the promise settles. `imports`: the work may load modules outside `loadModule`. */
  run<T>(work: Promise<T>, imports?: boolean): Promise<T>;
}

export const realTime: Time = {
  clock: {
    now: () => Date.now(),
    after(milliseconds, callback) {
      const timer = setTimeout(callback, milliseconds);
      return () => clearTimeout(timer);
    },
  },
  run: (work) => work,
};

const step = 200;
const limit = 30 * 60_000;

/** Runs the simulation while any call is pending. */
export async function virtualTime(simulation: Simulation): Promise<Time> {
  // Benchmarks and the scenario runner use this file outside Vitest.
  const vi = process.env.VITEST ? (await import('vitest')).vi : undefined;
  const pending = new Set<{ imports: boolean; deadline: number; reject(error: unknown): void }>();
  let running = false;

  async function drive(): Promise<void> {
    running = true;
    while (pending.size > 0) {
      // The shell loads its commands on demand, and minutes of virtual time could pass during one import.
      if ([...pending].some(({ imports }) => imports)) await vi?.dynamicImportSettled();
      await simulation
        .runUntil(() => pending.size === 0, step)
        .catch((error) => {
          for (const call of pending) call.reject(error);
        });
      for (const call of pending)
        if (simulation.now() > call.deadline) call.reject(new Error(`not finished after ${limit} ms of virtual time`));
    }
    running = false;
  }

  return {
    clock: { now: () => simulation.now(), after: (milliseconds, callback) => simulation.after(milliseconds, callback) },
    run<T>(work: Promise<T>, imports = false) {
      const call = { imports, deadline: simulation.now() + limit, reject: (_: unknown) => {} };
      pending.add(call);
      if (!running) void drive();
      return new Promise<T>((resolve, reject) => {
        call.reject = reject;
        work.then(resolve, reject);
      }).finally(() => pending.delete(call));
    },
  };
}
