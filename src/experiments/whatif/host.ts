// What `whatif` needs from the page or the terminal that runs it.

import type { WorkerPool } from '../../base/lib/async/worker-pool.ts';
import type { Simulator } from './experiment/simulator.ts';
import type { Disruption, Report, RunOptions } from './report.ts';
import type { Scenario } from './scenario.ts';

export type SimulatorPool = WorkerPool<Simulator>;

/** How a scenario was copied from the cluster. */
export interface CopyOptions {
  /** Default: every namespace of the user. */
  namespace?: string;
  startupMs?: number;
  shutdownMs?: number;
}

export interface Run {
  scenario: Scenario;
  /** Lets the page repeat the run, and notice an edit. Absent for files. */
  copyOptions?: CopyOptions;
  options: RunOptions;
  report: Report;
  /** The report of the same application before the last edit, to show what that changed. `recordRun` sets it. */
  previous?: Report;
  /** The reports of a few earlier runs, newest first, among which `recordRun` finds `previous`. */
  history?: Report[];
}

export interface ReplayRequest {
  disruptions: Disruption[];
  /** `keyOf` the cell's Service or workload. */
  column: string;
}

/** The sandbox of a replay. A browser may block its new tab without telling the page, so show the URL. */
export interface OpenedReplay {
  title: string;
  url: string;
}

export interface WhatIfHost {
  openPool(): SimulatorPool;
  /** The terminal and the page's table share the last run. */
  lastRun(): Promise<Run | undefined>;
  saveRun(run: Run): Promise<void>;
  /** Opens a cell of the last run in a new sandbox. Only in a page that has sandboxes. */
  openReplay?(request: ReplayRequest): Promise<OpenedReplay>;
}
