// What an experiment showed, from which the causes of one column's outcome are found.

import type { Disruption, Outcome } from '../report.ts';
import type { ObjectName, Scenario } from '../scenario.ts';
import type { Cycle } from '../simulation/cycles.ts';
import type { World } from '../simulation/world.ts';
import type { History } from './history.ts';

export interface Evidence {
  scenario: Scenario;
  /** At the end of the experiment, before it is stopped. */
  world: Pick<World, 'all'>;
  /** From `recordHistory`. The columns of an experiment share it. */
  history: History;
  /** Empty for what is wrong from the start. */
  disruptions: readonly Disruption[];
  /** The Service or workload. */
  column: ObjectName;
  outcome: Omit<Outcome, 'causes'>;
  /** The UIDs of the pods whose eviction was still refused when a drain gave up. */
  refusedEvictions: readonly string[];
  /** Those of all columns that were still running at the end. */
  cycles: readonly Cycle[];
}
