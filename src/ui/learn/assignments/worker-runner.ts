// Runs assignments in a worker, which starts with the first call and is replaced after any problem.

import * as Comlink from 'comlink';
import type { Replay, Runner, StageInfo, StageResult, Submission } from '../../../assignments/protocol.ts';
import { retainWorker } from '../../../env/worker/retain-worker.ts';
import { repeat } from '../../state/page-time.ts';

/** The runner limits the program itself. This catches what it cannot interrupt, and leaves time to reduce a failure. */
const watchdogSeconds = 120;

export class Cancelled extends Error {}

const startWorker = () =>
  retainWorker(
    new Worker(new URL('../../../../workers/assignment.ts', import.meta.url), { type: 'module', name: 'assignment' }),
  );

export class WorkerRunner implements Runner {
  #worker: { thread: Worker; api: Comlink.Remote<Runner> } | undefined;
  /** Rejects each call in progress. */
  readonly #pending = new Set<(error: unknown) => void>();
  #silentSeconds = 0;

  stages(assignment: string): Promise<StageInfo[]> {
    return this.#call((api) => api.stages(assignment));
  }

  async test(submission: Submission, seeds?: number[], onSeed?: Parameters<Runner['test']>[2]): Promise<StageResult> {
    let isRunning = true;
    // Progress arrives on another port, so it can come after the result.
    const report = Comlink.proxy((done: number, total: number) => {
      this.#silentSeconds = 0;
      if (isRunning) onSeed?.(done, total);
    });
    const result = await this.#call((api) => api.test(submission, seeds, report)).finally(() => (isRunning = false));
    // WebAssembly memory never shrinks.
    if (result.failure?.reason.kind === 'memory' && this.#pending.size === 0) this.cancel();
    return result;
  }

  replay(submission: Submission, seed: number, faults?: string[]): Promise<Replay> {
    return this.#call((api) => api.replay(submission, seed, faults));
  }

  /** Terminates the worker. Calls in progress reject with `reason`. */
  cancel(reason: unknown = new Cancelled('Cancelled.')): void {
    this.#worker?.thread.terminate();
    this.#worker = undefined;
    for (const reject of this.#pending) reject(reason);
    this.#pending.clear();
  }

  #api(): Comlink.Remote<Runner> {
    if (this.#worker) return this.#worker.api;
    const thread = startWorker();
    thread.onerror = (event) => {
      event.preventDefault();
      this.cancel(new Error(event.message || 'The test engine could not be loaded. Check your connection.'));
    };
    this.#worker = { thread, api: Comlink.wrap(thread) };
    return this.#worker.api;
  }

  #call<T>(send: (api: Comlink.Remote<Runner>) => Promise<T>): Promise<T> {
    this.#silentSeconds = 0;
    // Counting ticks ignores the time for which the computer sleeps.
    const stopWatchdog = repeat(1000, () => {
      if (++this.#silentSeconds >= watchdogSeconds)
        this.cancel(new Error(`The test made no progress for ${watchdogSeconds} s and was stopped.`));
    });
    return new Promise<T>((resolve, reject) => {
      this.#pending.add(reject);
      send(this.#api()).then(
        (value) => {
          this.#pending.delete(reject);
          resolve(value);
        },
        (error) => this.cancel(error),
      );
    }).finally(stopWatchdog);
  }
}
