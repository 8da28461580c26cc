// Runs the page's utility worker as a worker thread of Node.js.

import { workerScript } from '#shell-assets';
import type { Thread } from './protocol.ts';

const webWorkerScope = `const self = require('node:worker_threads').parentPort;`;
let script: string | undefined;

export function startNodeThread(): Thread {
  const threads = process.getBuiltinModule('node:worker_threads');
  script ??= workerScript();
  const worker = new threads.Worker(webWorkerScope + script, { eval: true, execArgv: [], env: {} });
  const thread: Thread = {
    onmessage: null,
    onerror: null,
    postMessage: (message) => worker.postMessage(message),
    terminate: () => void worker.terminate(),
    keepAlive: (isBusy) => (isBusy ? worker.ref() : worker.unref()),
  };
  worker.on('message', (data) => thread.onmessage?.({ data } as MessageEvent));
  worker.on('error', ({ message }: Error) => thread.onerror?.({ message } as ErrorEvent));
  return thread;
}
