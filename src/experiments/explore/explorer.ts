// What a search needs from the threads that run its schedules.

import type { Replay } from '../assignments/protocol.ts';
import type { Schedule } from './faults.ts';
import type { Outcome, Report } from './report.ts';
import type { Scenario } from './scenario.ts';

export interface Baseline extends Pick<Report, 'changes' | 'varying'> {
  /** Of the run without faults. */
  outcome: Outcome;
}

interface RecordedRun {
  /** Its faults and violation have the program's lines. */
  outcome: Outcome;
  replay: Replay;
}

/** It plays one run at a time. */
export interface Explorer<S extends Scenario = Scenario> {
  /** Runs the scenario without faults, for later runs to be compared with. Rejects for bad input. */
  load(scenario: S): Promise<Baseline>;
  run(schedule: Schedule): Promise<Outcome>;
  /** Slower than `run`, and otherwise the same. */
  record(schedule: Schedule): Promise<RecordedRun>;
}
