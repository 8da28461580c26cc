// Starts the Web Workers of a pool of simulators.

import type { StartWorker } from '../../lib/async/worker-pool.ts';
import { retainWorker } from './retain-worker.ts';

/** The bundler finds a worker's script only in a literal `new Worker(new URL(...))`, which `create` must contain. */
export const simulatorWorker =
  (create: () => Worker): StartWorker =>
  (onError) => {
    const worker = retainWorker(create());
    worker.onerror = (event) => {
      event.preventDefault();
      // A script that fails to load causes an event without a message.
      const message = event.message
        ? `The simulator crashed: ${event.message}`
        : 'The simulator could not be loaded. Check your connection, or reload the page.';
      onError(new Error(message));
    };
    worker.onmessageerror = () => onError(new Error('The simulator sent a result that could not be read.'));
    return { endpoint: worker, terminate: () => worker.terminate() };
  };
