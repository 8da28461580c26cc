// Runs a simulation on behalf of any number of callers: while one of them waits for a response, and when one asks for
// time to pass.
//
// Invariant: only one call runs the simulation at a time, and none does while nobody waits.

import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { timeoutSignal } from '../../../base/lib/async/clock.ts';

/** In ms of cluster time, so a pause does not count. */
const maxWaitMs = 3_600_000;
/** During a pause, it runs for deliveries and kubectl's polls, but not until a command times out. */
const maxPausedWaitMs = 1000;

export class Driver {
  readonly #simulation: Simulation;
  readonly #stopped: AbortSignal;
  readonly #runs: (() => Promise<unknown>)[] = [];
  /** Rejects each wait. */
  readonly #waits = new Set<(error: unknown) => void>();
  #isRunning = false;

  constructor(simulation: Simulation, stopped: AbortSignal) {
    this.#simulation = simulation;
    this.#stopped = stopped;
  }

  /** Runs the simulation until `work` has ended. Rejects after an hour of cluster time, or when the cluster stops. */
  async during<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { signal, cancel } = timeoutSignal(this.#simulation.clock, maxWaitMs, this.#stopped);
    let fail!: (error: unknown) => void;
    const failed = new Promise<never>((_, reject) => {
      fail = reject;
    });
    this.#waits.add(fail);
    try {
      const result = abortable(work(signal), signal);
      void this.drive();
      return await Promise.race([result, failed]);
    } catch (error) {
      const hasTimedOut = signal.aborted && !this.#stopped.aborted;
      throw hasTimedOut ? new Error('the call did not end within an hour of cluster time') : error;
    } finally {
      cancel();
      this.#waits.delete(fail);
    }
  }

  /** Calls `run`, which runs the simulation itself, after the runs that were asked for earlier. */
  inTurn<T>(run: () => Promise<T>): Promise<T> {
    const result = new Promise<T>((resolve, reject) => this.#runs.push(() => run().then(resolve, reject)));
    void this.drive();
    return abortable(result, this.#stopped);
  }

  /** Call when a wait may be able to go on, as after a step. */
  async drive(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (!this.#stopped.aborted) {
        const run = this.#runs.shift();
        if (run) await run();
        else if (this.#waits.size === 0 || !(await this.#serveWaits())) return;
      }
    } finally {
      this.#isRunning = false;
    }
  }

  /** False if the waits are blocked by a pause. */
  async #serveWaits(): Promise<boolean> {
    const simulation = this.#simulation;
    const isDone = () => this.#waits.size === 0 || this.#runs.length > 0;
    const isBlocked = () => simulation.paused && !simulation.isDueWithin(maxPausedWaitMs);
    try {
      await simulation.runUntil(() => isDone() || isBlocked(), maxWaitMs);
    } catch (error) {
      // A timer's callback has thrown, such as a failed assertion.
      for (const fail of this.#waits) fail(error);
      this.#waits.clear();
    }
    return isDone() || !isBlocked();
  }
}
