// What the page, the command line and the tests exchange with the assignment runner. Everything here can be cloned.

import type { TraceEvent } from '../../base/trace/event.ts';
import type { KubernetesObject } from '../../kubernetes/client/index.ts';

/** A stated requirement. Safety is checked at every revision, liveness after the faults have ended. */
export interface Property {
  id: string;
  kind: 'safety' | 'liveness';
  statement: string;
}

export interface StageInfo {
  /** Also the ID of the lesson's task. */
  id: string;
  title: string;
  properties: Property[];
  /** The kinds of fault that it injects, for display. */
  faults: string[];
  /** The number of seeds in the default run. */
  seeds: number;
}

export interface Submission {
  assignment: string;
  stage: string;
  /** The student's TypeScript. */
  source: string;
}

export interface Fault {
  /** Identifies it among the faults of its seed. */
  id: string;
  /** Virtual ms since the run started. */
  time: number;
  description: string;
}

/** What violates a property, for the replay to highlight. */
export interface Culprit {
  object?: KubernetesObject;
  /** A path in `object`, such as "spec.replicas". */
  field?: string;
  /** Text that identifies a line of the external service's state, such as an instance's ID. */
  external?: string;
}

export interface Failure {
  seed: number;
  /** A property, or what is wrong with the program itself. */
  reason: Property | { kind: 'compile' | 'exception' | 'endless loop' | 'memory'; line?: number };
  /** What was observed, with names and numbers. */
  message: string;
  /** Virtual ms since the run started. */
  time: number;
  /** The fewest faults that still cause it, and how many the seed had. */
  faults: Fault[];
  originalFaults: number;
}

export interface StageResult {
  /** The run stops at the first failure. */
  seedsPassed: number;
  failure?: Failure;
  /** Means over the seeds, for a scored stage. */
  scores?: { name: string; value: number; unit: string; target: number }[];
}

/** One call from the program to the `drydock` module. */
export interface Call {
  id: number;
  /** Its line in the source, followed by those of the callers that were on the stack. */
  lines: number[];
}

/** A recording of one seed with the given faults. */
export interface Replay {
  /** Cluster ms at virtual time 0. */
  start: number;
  /** As in a live cluster's trace. Faults, external calls and the violation are events too. */
  events: TraceEvent[];
  /** Every write, with the `seq` of its `committed` event. */
  changes: { seq: number; object: KubernetesObject; deleted: boolean }[];
  /** The state of the service outside the cluster, if there is one, after each change. */
  external: { seq: number; title: string; lines: string[] }[];
  /** What the program printed. */
  log: { seq: number; replica: string; text: string }[];
  /** By span ID, the call behind a request, an external effect, a fault or the violation. */
  calls: Record<string, Call>;
  /** How many replicas of the program ran. Events and the log have their internal names: see replica-names.ts. */
  replicas: number;
  violationSeq?: number;
  culprit?: Culprit;
}

export interface Runner {
  stages(assignment: string): Promise<StageInfo[]>;
  /** Without `seeds`, the stage's default run. */
  test(submission: Submission, seeds?: number[], onSeed?: (done: number, total: number) => void): Promise<StageResult>;
  /** Without `faults`, all faults of the seed. */
  replay(submission: Submission, seed: number, faults?: string[]): Promise<Replay>;
}
