// The worker thread of `drydock grade`: the counterpart of workers/assignment.ts.

import { workerData } from 'node:worker_threads';
import * as Comlink from 'comlink';
import { loadEngine } from '../cluster/user-code/sandbox/engine.ts';
import { createRunner } from '../experiments/assignments/runner.ts';

export async function exposeRunner(): Promise<void> {
  // A broken installation must stop the command, instead of failing every student's stages.
  await loadEngine();
  // Unhandled rejections do not end a Web Worker, and verdicts must equal the page's.
  process.on('unhandledRejection', () => {});
  Comlink.expose(createRunner({ reduceFaults: false }), workerData);
}
