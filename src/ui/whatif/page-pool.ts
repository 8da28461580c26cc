// The Web Workers that run the simulations of `whatif`.

import { simulatorWorker } from '../../base/env/worker/simulator-worker.ts';
import { openWorkerPool } from '../../base/lib/async/worker-pool.ts';
import type { SimulatorPool } from '../../experiments/whatif/host.ts';

/** Each worker holds a whole simulated cluster, and settles each seed by itself, so more would gain little. */
const maxWorkers = 4;

/** Leaves at least half of the cores to the page's own cluster. */
const poolSize = (cores: number): number => Math.max(1, Math.min(maxWorkers, Math.floor(cores / 2)));

const startWorker = simulatorWorker(
  () => new Worker(new URL('../../../workers/whatif.ts', import.meta.url), { type: 'module', name: 'whatif' }),
);

export const openPagePool = (): SimulatorPool =>
  openWorkerPool(poolSize(navigator.hardwareConcurrency ?? 1), startWorker);
