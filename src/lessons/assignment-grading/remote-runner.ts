// Runs assignments in a worker, which starts with the first call and is replaced after any problem.

import * as Comlink from 'comlink';
import type { Replay, Runner, StageInfo, StageResult, Submission } from '../../experiments/assignments/protocol.ts';

/**
 * The runner enforces its own limits on the program. This timeout catches hangs that the runner cannot interrupt, and
 * leaves it enough time to reduce a failure to the faults that cause it.
 */
const defaultTimeoutSeconds = 120;

export class Cancelled extends Error {}

/** Web Workers in the page, and worker threads in the command. */
export interface WorkerHost {
  /** Starts a worker that exposes a Runner. */
  start(onError: (error: Error) => void): { endpoint: Comlink.Endpoint; terminate(): void };
  /** A wall-clock interval. Returns a function that cancels it. */
  repeat(milliseconds: number, callback: () => void): () => void;
}

export class RemoteRunner implements Runner {
  readonly #host: WorkerHost;
  readonly #timeoutSeconds: number;
  #worker: { terminate(): void; api: Comlink.Remote<Runner> } | undefined;
  /** Rejects each call in progress. */
  readonly #pending = new Set<(error: unknown) => void>();
  #silentSeconds = 0;

  constructor(host: WorkerHost, timeoutSeconds = defaultTimeoutSeconds) {
    this.#host = host;
    this.#timeoutSeconds = timeoutSeconds;
  }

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
    const result = await this.#call((api) => api.test(submission, seeds, report), this.#timeoutSeconds).finally(
      () => (isRunning = false),
    );
    // WebAssembly memory never shrinks, so a worker that ran out of memory is replaced.
    if (result.failure?.reason.kind === 'memory' && this.#pending.size === 0) this.cancel();
    return result;
  }

  replay(submission: Submission, seed: number, faults?: string[]): Promise<Replay> {
    return this.#call((api) => api.replay(submission, seed, faults));
  }

  /** Terminates the worker. Calls in progress reject with `reason`. */
  cancel(reason: unknown = new Cancelled('Cancelled.')): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    for (const reject of this.#pending) reject(reason);
    this.#pending.clear();
  }

  #api(): Comlink.Remote<Runner> {
    if (this.#worker) return this.#worker.api;
    const { endpoint, terminate } = this.#host.start((error) => {
      if (this.#worker?.terminate === terminate) this.cancel(error);
    });
    this.#worker = { terminate, api: Comlink.wrap(endpoint) };
    return this.#worker.api;
  }

  #call<T>(send: (api: Comlink.Remote<Runner>) => Promise<T>, seconds = defaultTimeoutSeconds): Promise<T> {
    this.#silentSeconds = 0;
    // Counting ticks ignores the time for which the computer sleeps.
    const stopWatchdog = this.#host.repeat(1000, () => {
      if (++this.#silentSeconds >= seconds)
        this.cancel(new Error(`The test made no progress for ${seconds} s and was stopped.`));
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
