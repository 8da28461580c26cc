// The page's `ExploreHost`, which its terminals and its dialog share.

import { simulatorWorker } from '../../base/env/worker/simulator-worker.ts';
import { openWorkerPool } from '../../base/lib/async/worker-pool.ts';
import type { ExploreHost } from '../../experiments/explore/host.ts';
import { recordRuns } from '../../experiments/explore/record-runs.ts';
import type { Features } from '../state/features.ts';

/** Each worker holds a simulated cluster and an interpreter, so this bounds the memory. */
const maxWorkers = 16;

const startWorker = simulatorWorker(
  () => new Worker(new URL('../../../workers/explore.ts', import.meta.url), { type: 'module', name: 'explore' }),
);

export const openPool: ExploreHost['openPool'] = () =>
  openWorkerPool(Math.min(maxWorkers, navigator.hardwareConcurrency || 1), startWorker);

export const pageHostOf = ({ dialogs }: Pick<Features, 'dialogs'>): ExploreHost => ({
  openPool,
  async openReplay(exploration) {
    const pool = openPool();
    const explorer = pool.simulators[0]!;
    try {
      await explorer.load(exploration.scenario);
      dialogs.exploreReplay = await recordRuns(explorer, exploration);
    } finally {
      pool.close();
    }
  },
});
