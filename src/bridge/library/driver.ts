// Runs a simulation on behalf of any number of callers: while one of them waits for a response, and when one asks for
// time to pass.
//
// Invariant: only one call runs the simulation at a time, and none does while nobody waits.

import type { Simulation } from '../../env/simulated/simulation.ts';
import { abortable } from '../../lib/async/abortable.ts';
import { timeoutSignal } from '../../lib/async/clock.ts';

/** In virtual ms. */
const maxWaitMs = 3_600_000;

export class Driver {
  readonly #simulation: Simulation;
  readonly #stopped: AbortSignal;
  readonly #runs: (() => Promise<unknown>)[] = [];
  #waiting = 0;
  #isRunning = false;

  constructor(simulation: Simulation, stopped: AbortSignal) {
    this.#simulation = simulation;
    this.#stopped = stopped;
  }

  /** Runs the simulation until `work` has ended. Rejects after an hour of virtual time, or when the cluster stops. */
  async during<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { signal, cancel } = timeoutSignal(this.#simulation, maxWaitMs, this.#stopped);
    this.#waiting++;
    try {
      const result = abortable(work(signal), signal);
      void this.#drive();
      return await result;
    } catch (error) {
      const hasTimedOut = signal.aborted && !this.#stopped.aborted;
      throw hasTimedOut ? new Error('the call did not end within an hour of virtual time') : error;
    } finally {
      cancel();
      this.#waiting--;
    }
  }

  /** Calls `run`, which runs the simulation itself, after the runs that were asked for earlier. */
  inTurn<T>(run: () => Promise<T>): Promise<T> {
    const result = new Promise<T>((resolve, reject) => this.#runs.push(() => run().then(resolve, reject)));
    void this.#drive();
    return abortable(result, this.#stopped);
  }

  async #drive(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const hasNoWait = () => this.#waiting === 0 || this.#runs.length > 0;
    try {
      while (!this.#stopped.aborted && (this.#waiting > 0 || this.#runs.length > 0))
        await (this.#runs.shift()?.() ?? this.#simulation.runUntil(hasNoWait, maxWaitMs));
    } finally {
      this.#isRunning = false;
    }
  }
}
