// Simulators of one type in workers, called through Comlink.
//
// Invariant: no call stays pending. Once the pool is closed or a worker has failed, all workers are terminated, and
// every call rejects with the first reason.

import * as Comlink from 'comlink';

/** Simulators on other threads, so that they cannot delay the caller's own cluster. */
export interface WorkerPool<Simulator> {
  readonly simulators: readonly Simulator[];
  /** Ends them at once. Their pending calls reject. */
  close(): void;
}

type Methods = Record<string, (...args: unknown[]) => Promise<unknown>>;

interface SimulatorWorker {
  endpoint: Comlink.Endpoint;
  terminate(): void;
}

/** Starts a worker that exposes a simulator. It calls `onError` if the worker cannot be loaded, or crashes. */
export type StartWorker = (onError: (error: Error) => void) => SimulatorWorker;

/** Each worker starts with the first call of its simulator, whose methods must all be asynchronous. */
export function openWorkerPool<Simulator>(size: number, startWorker: StartWorker): WorkerPool<Simulator> {
  const workers: SimulatorWorker[] = [];
  /** Rejects each call in progress. */
  const pending = new Set<(error: Error) => void>();
  let failure: Error | undefined;

  function end(reason: Error): void {
    failure ??= reason;
    for (const worker of workers.splice(0)) worker.terminate();
    for (const reject of pending) reject(failure);
    pending.clear();
  }

  function connect(): Methods {
    const worker = startWorker(end);
    workers.push(worker);
    return Comlink.wrap<Methods>(worker.endpoint);
  }

  function createProxy(): Simulator {
    let remote: Methods | undefined;
    const call = (method: string, ...args: unknown[]) =>
      new Promise((resolve, reject) => {
        if (failure) throw failure;
        remote ??= connect();
        pending.add(reject);
        remote[method]!(...args)
          .then(resolve, reject)
          .finally(() => pending.delete(reject));
      });
    // With a `then`, it would be taken for a promise.
    const get = (_: object, name: string) => (name === 'then' ? undefined : call.bind(undefined, name));
    return new Proxy({}, { get }) as Simulator;
  }

  return {
    simulators: Array.from({ length: size }, createProxy),
    close: () => end(new DOMException('The simulation was cancelled.', 'AbortError')),
  };
}
