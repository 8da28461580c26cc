// Opens a cell of a run as a replay. It gets a new tab, because leaving the learner's sandbox would restart its
// containers.

import { sandboxUrl } from '../../../cluster/storage/index.ts';
import type { OpenedReplay, ReplayRequest, Run, SimulatorPool } from '../../../experiments/whatif/host.ts';
import type { StoredRun } from '../stored-run.ts';
import { planReplay } from './plan.ts';
import { createReplaySandbox, disposeOfReplaysBefore } from './replay-sandbox.ts';

/** The browser may block the tab without an error, so the caller must also show the URL. It leaves the pool open. */
export async function openReplay(run: Run, request: ReplayRequest, pool: SimulatorPool): Promise<OpenedReplay> {
  const plan = await planReplay(run, request, pool.simulators[0]!);
  const inherited: StoredRun = { ...run, isInherited: true };
  const sandbox = await createReplaySandbox(plan, inherited);
  const url = sandboxUrl(sandbox.id);
  // Without an opener, the tab has a main thread of its own.
  window.open(url, '_blank', 'noopener');
  void disposeOfReplaysBefore(sandbox);
  return { title: sandbox.title, url };
}
