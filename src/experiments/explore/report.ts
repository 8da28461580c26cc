// The results of a run and of a search. Everything here can be cloned. text/ turns it into words.

import type { Fault, FaultId, FaultKind, Schedule } from './faults.ts';

/** `object` is "KIND/NAME", after "NAMESPACE/" unless that is default. A "*" stands for a generated suffix. */
export type Difference =
  | { type: 'count'; object: string; expected: number; actual: number }
  /** A value is undefined if the field is absent. */
  | { type: 'field'; object: string; field: string; expected: unknown; actual: unknown }
  /** A random value has been replaced by another. */
  | { type: 'regenerated'; object: string; field: string };

export type ViolationDetails =
  /** The most telling difference comes first. */
  | { type: 'differentState'; differences: Difference[] }
  | { type: 'deletion'; object: string }
  /** `object` is the one whose write broke it. */
  | { type: 'invariant'; expression: string; object: string }
  | { type: 'endlessWrites'; object: string; field?: string | undefined }
  | { type: 'endlessErrors'; message: string }
  | { type: 'stuckDeletion'; object: string; finalizers: string[] }
  /** The program used up its time or memory. */
  | { type: 'programError'; message: string };

export type Violation = ViolationDetails & {
  /** How many of the user's changes had begun. */
  change: number;
  /** Cluster ms since the run started. */
  time: number;
  /** Of the program, if known. */
  line?: number | undefined;
};

/** Where a further fault could occur. */
export interface Point {
  id: FaultId;
  /**
   * Set if the cluster had recovered from the run's faults by then. Points with the same key follow the same state of
   * the cluster and the same restarts of the program, so only one of them needs a run.
   */
  key?: string;
}

/** A line that a command printed, or a note on its process. */
export interface LogLine {
  /** Cluster ms since the run started. */
  time: number;
  replica: string;
  text: string;
  isNote?: boolean;
}

export interface Outcome {
  /** Fewer than were scheduled, if the run did not reach them all. */
  faults: Fault[];
  violation: Violation | undefined;
  /** Those after the last fault. */
  points: Point[];
  /** Of a command, if the run failed. */
  log?: LogLine[];
}

export interface Failure {
  /** Repeats the run. */
  token: string;
  faults: Fault[];
  violation: Violation;
  /** Of a command. */
  log?: LogLine[];
}

/** The schedules with one number of faults. */
export interface Coverage {
  faults: number;
  total: number;
  tried: number;
  /** Further ones that were skipped, because they are equivalent to another. */
  skipped: number;
  /** Of those tried: the run did not reach all its faults. */
  missed: number;
}

export interface Report {
  /** "nothing found" only if every schedule with up to `maxFaults` was tried. */
  result: 'nothing found' | 'failure' | 'inconclusive';
  failure?: Failure;
  /** The user's changes, in words. `change` in a fault or violation counts them from 1. */
  changes: string[];
  maxFaults: number;
  budgetMs: number;
  elapsedMs: number;
  /** By the number of faults, from 1, as far as the search got. Empty if one token was repeated. */
  coverage: Coverage[];
  /** The kinds of fault that the scenario leaves out. */
  withoutFaults?: FaultKind[];
  /** The token, if only its run was repeated. */
  repeated?: string;
  /** In real time: runs that failed once, but not when they were repeated. */
  unconfirmed: Schedule[];
  /** "KIND/NAME:FIELD" for each value that differs even between two runs without faults, and so is not compared. */
  varying: string[];
}

export interface Progress {
  faults: number;
  tried: number;
  total: number;
}
