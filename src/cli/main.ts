#!/usr/bin/env node
// The entry point of the `drydock` command.

import { isMainThread, workerData } from 'node:worker_threads';
import { dispatch } from './dispatch.ts';

// Worker threads also start here, so that no bundle needs a second entry point.
if (workerData?.check) await (await import('./check/worker.ts')).runJob(workerData.check);
else if (workerData?.whatif) (await import('./whatif-worker.ts')).exposeSimulator(workerData.whatif);
else if (!isMainThread) await (await import('./grade-worker.ts')).exposeRunner();
else await dispatch(process.argv.slice(2), new URL(import.meta.url));
