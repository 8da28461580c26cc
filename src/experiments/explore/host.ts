// What `explore` needs from the page or the terminal that runs it.

import type { WorkerPool } from '../../base/lib/async/worker-pool.ts';
import type { Explorer } from './explorer.ts';
import type { Report } from './report.ts';
import type { ProgramScenario } from './scenario.ts';

export interface Exploration {
  /** The name of the program's file. */
  program: string;
  scenario: ProgramScenario;
  report: Report;
}

export interface ExploreHost {
  openPool(): WorkerPool<Explorer<ProgramScenario>>;
  /** Opens the run of `report.repeated` in the replay, beside the run without faults. Only in the page. */
  openReplay?(exploration: Exploration): Promise<void>;
}
