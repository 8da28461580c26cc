// The worker threads of `drydock whatif` and `drydock explore`. main.ts starts each as the simulator of its tool.

import { MessageChannel, Worker } from 'node:worker_threads';
import type { Endpoint } from 'comlink';
import { openWorkerPool, type WorkerPool } from '../base/lib/async/worker-pool.ts';

export const openThreadPool = <Simulator>(
  tool: 'whatif' | 'explore',
  size: number,
  entry: URL,
): WorkerPool<Simulator> =>
  openWorkerPool(size, (onError) => {
    const { port1, port2 } = new MessageChannel();
    const options = { workerData: { tool, port: port2 }, transferList: [port2], stdout: true, stderr: true };
    const worker = new Worker(entry, options)
      .on('error', onError)
      .on('exit', () => onError(new Error('a simulation ended unexpectedly')));
    // Nothing that a thread prints may reach the report.
    worker.stdout.resume();
    worker.stderr.resume();
    return { endpoint: port1 as unknown as Endpoint, terminate: () => void worker.terminate() };
  });
