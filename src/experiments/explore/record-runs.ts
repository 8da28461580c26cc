// Records the two runs that the page's replay shows side by side.

import type { Replay } from '../assignments/protocol.ts';
import type { Explorer } from './explorer.ts';
import { parseToken } from './faults.ts';
import type { Exploration } from './host.ts';
import type { ProgramScenario } from './scenario.ts';

export interface RecordedExploration extends Exploration {
  /** The run that failed, or was repeated. */
  replay: Replay;
  /** The run without faults, unless that is `replay`. */
  baseline: Replay | undefined;
}

/** The explorer must have loaded the scenario. */
export async function recordRuns(
  explorer: Explorer<ProgramScenario>,
  exploration: Exploration,
): Promise<RecordedExploration> {
  const { failure, repeated } = exploration.report;
  const token = failure?.token ?? repeated;
  const { replay, outcome } = await explorer.record(token ? parseToken(token) : []);
  const baseline = outcome.faults.length > 0 ? (await explorer.record([])).replay : undefined;
  return { ...exploration, replay, baseline };
}
