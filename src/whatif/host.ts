// What `whatif` needs from the page or the terminal that runs it.

import type { Simulator } from './experiment/simulator.ts';
import type { Disruption, Report, RunOptions } from './report.ts';
import type { Scenario } from './scenario.ts';

/** Simulators on other threads, so that a run cannot delay the caller's own cluster. */
export interface SimulatorPool {
  readonly simulators: readonly Simulator[];
  /** Ends them at once. Their pending calls reject. */
  close(): void;
}

export interface Run {
  scenario: Scenario;
  options: RunOptions;
  report: Report;
  /** The last report of the same application that differed from this one, to show what an edit changed. */
  previous?: Report;
}

export interface ReplayRequest {
  disruptions: Disruption[];
  /** `keyOf` the cell's Service or workload. */
  column: string;
}

export interface WhatIfHost {
  openPool(): SimulatorPool;
  /** The terminal and the page's table share the last run. */
  lastRun(): Promise<Run | undefined>;
  saveRun(run: Run): Promise<void>;
  /** Opens a cell of the last run in a new sandbox. Only in the page. */
  openReplay?(request: ReplayRequest): Promise<void>;
}
