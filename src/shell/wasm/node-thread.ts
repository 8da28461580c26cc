// Runs the page's utility worker as a worker thread of Node.js. The shell runs there only from a checkout, never in the
// packaged CLI, so esbuild is available. Modules are loaded at run time to keep them out of the page's bundle.

import type { Thread } from './protocol.ts';

const webWorkerScope = `const self = require('node:worker_threads').parentPort;`;
let script: string | undefined;

/** A TypeScript loader would have to start again in each thread. */
function bundleWorker(): string {
  const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  const { buildSync }: typeof import('esbuild') = load('esbuild');
  const entryPoints = [load.resolve('../../../workers/utility.ts')];
  return buildSync({ entryPoints, bundle: true, write: false, banner: { js: webWorkerScope } }).outputFiles[0]!.text;
}

export function startNodeThread(): Thread {
  const threads = process.getBuiltinModule('node:worker_threads');
  script ??= bundleWorker();
  const worker = new threads.Worker(script, { eval: true, execArgv: [], env: {} });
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
