// What a worker does for `whatif`. Arguments and results are plain data, and depend only on the arguments, so the
// report is the same with any number of workers.

import type { FileObject } from '../../../tools/kubectl/resource/files.ts';
import type { Disruption, Outcome, Variant } from '../report.ts';
import type { Scenario } from '../scenario.ts';

/** The cluster just before any disruption, for a replay. */
export interface StartingState {
  /** Cluster time, in ms since the epoch. */
  now: number;
  /** The contents of etcd. */
  entries: { key: string; value: string }[];
}

export interface Simulator {
  /** The API server's errors for these manifests, as kubectl prints them. It needs no scenario. */
  validate(manifests: readonly FileObject[]): Promise<string[]>;
  /** Sets the scenario of the other calls. */
  load(scenario: Scenario): Promise<void>;
  /** Outcomes by `keyOf`. With no disruption, what is wrong from the start. */
  experiment(variant: Variant, disruptions: readonly Disruption[]): Promise<Record<string, Outcome>>;
  startingState(variant: Variant): Promise<StartingState>;
}
