// Starts the worker threads of `drydock grade`.

import { MessageChannel, Worker } from 'node:worker_threads';
import type { Endpoint } from 'comlink';
import { every } from '../base/env/clock.ts';
import { realClock } from '../base/env/scaled-clock.ts';
import type { WorkerHost } from '../lessons/assignment-grading/remote-runner.ts';

/** Limits what a program can make the compiler or the simulated cluster allocate. QuickJS has its own limit. */
const resourceLimits = { maxOldGenerationSizeMb: 1024 };

export const threadHost = (entry: URL): WorkerHost => ({
  repeat: (milliseconds, callback) => every(realClock, milliseconds, callback),
  start(onError) {
    const { port1, port2 } = new MessageChannel();
    const options = { workerData: port2, transferList: [port2], resourceLimits, stdout: true, stderr: true };
    const worker = new Worker(entry, options).on('error', onError);
    // Nothing that a thread prints may reach the report.
    worker.stdout.resume();
    worker.stderr.resume();
    return { endpoint: port1 as unknown as Endpoint, terminate: () => void worker.terminate() };
  },
});
