// Simulators in workers, called through Comlink.
//
// Invariant: no call stays pending. Once the pool is closed or a worker has failed, all workers are terminated, and
// every call rejects with the first reason.

import * as Comlink from 'comlink';
import type { Simulator } from './experiment/simulator.ts';
import type { SimulatorPool } from './host.ts';

interface SimulatorWorker {
  endpoint: Comlink.Endpoint;
  terminate(): void;
}

/** Starts a worker that exposes a Simulator. It calls `onError` if the worker cannot be loaded, or crashes. */
export type StartWorker = (onError: (error: Error) => void) => SimulatorWorker;

/** Each worker starts with the first call of its simulator. */
export function openWorkerPool(size: number, startWorker: StartWorker): SimulatorPool {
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

  function connect(): Comlink.Remote<Simulator> {
    const worker = startWorker(end);
    workers.push(worker);
    return Comlink.wrap(worker.endpoint);
  }

  function createProxy(): Simulator {
    let remote: Comlink.Remote<Simulator> | undefined;
    const call = <T>(send: (simulator: Comlink.Remote<Simulator>) => Promise<T>) =>
      new Promise<T>((resolve, reject) => {
        if (failure) throw failure;
        remote ??= connect();
        pending.add(reject);
        send(remote)
          .then(resolve, reject)
          .finally(() => pending.delete(reject));
      });
    return {
      validate: (...args) => call((simulator) => simulator.validate(...args)),
      load: (...args) => call((simulator) => simulator.load(...args)),
      experiment: (...args) => call((simulator) => simulator.experiment(...args)),
      startingState: (...args) => call((simulator) => simulator.startingState(...args)),
    };
  }

  return {
    simulators: Array.from({ length: size }, createProxy),
    close: () => end(new DOMException('The simulation was cancelled.', 'AbortError')),
  };
}
