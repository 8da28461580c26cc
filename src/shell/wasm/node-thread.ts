// Runs the page's utility worker as a worker thread of Node.js. A checkout bundles it on first use, and
// scripts/lib/command.mjs inlines it. Modules are loaded at run time to keep them out of the page's bundle.

import type { Thread } from './protocol.ts';

const webWorkerScope = `const self = require('node:worker_threads').parentPort;`;
let script: string | undefined;

/** A TypeScript loader would have to start again in each thread. */
function bundleWorker(): string {
  const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
  const { buildSync }: typeof import('esbuild') = load('esbuild');
  const entryPoints = [load.resolve('../../../workers/utility.ts')];
  return buildSync({ entryPoints, bundle: true, write: false }).outputFiles[0]!.text;
}

export function startNodeThread(): Thread {
  const threads = process.getBuiltinModule('node:worker_threads');
  script ??= bundleWorker();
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
