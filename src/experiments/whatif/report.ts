// The result of `whatif`. It is plain data without sentences: text/ has the words, and `-o json` prints it.

import type { Edit } from '../../explain/causes/edit.ts';
import type { Cause } from './causes/cause.ts';
import { type Assumption, keyOf, type NotModelled, type ObjectName, type ScenarioWorkload } from './scenario.ts';

export type Disruption =
  /** `workload` may also name one pod of a StatefulSet, with the kind Pod. */
  | { type: 'deletePod'; workload: ObjectName }
  /** Only for the server of a webhook that must admit its pods. */
  | { type: 'loseAllPods'; workload: ObjectName }
  | { type: 'drainNode'; node: string }
  /** Drains and uncordons each node in turn. */
  | { type: 'upgradeNodes'; nodes: string[] }
  | { type: 'loseNode'; node: string }
  | { type: 'loseRack'; rack: string; nodes: string[] }
  | { type: 'loseZone'; zone: string; nodes: string[] }
  | { type: 'rollout'; workload: ObjectName }
  /** A rollout that gives `labels` these values, in the pod template and in the selectors of `services` and `policies`. */
  | {
      type: 'release';
      workload: ObjectName;
      services: ObjectName[];
      /** NetworkPolicies and PodDisruptionBudgets, each with the keys of the labels that it selects. */
      policies?: { object: ObjectName; keys: string[] }[];
      labels: Record<string, string>;
    }
  | { type: 'badRollout'; workload: ObjectName }
  /** `autoscaler` is pinned to `replicas`, in place of load. A quota is tried up to `maxReplicas`. */
  | { type: 'scaleToMaximum'; workload: ObjectName; autoscaler: ObjectName; replicas: number; maxReplicas: number }
  | { type: 'scaleToMinimum'; workload: ObjectName; autoscaler: ObjectName; replicas: number }
  /** The manifests of the autoscaled workloads. `replicas` is omitted if one lacks the field. */
  | { type: 'applyAgain'; manifests: { workload: ObjectName; replicas?: number }[] }
  | { type: 'loseControlPlane' };

/** How long `loseControlPlane` lasts. */
export const controlPlaneOutageMs = 5 * 60_000;
/** How long an experiment waits for the next pod to start. What would recover only later counts as stuck. */
export const horizonMs = 2 * 3600_000;

/** From best to worst. A Service that only has dead traffic is reduced. */
export const verdicts = ['unaffected', 'reduced', 'down', 'stuck', 'neverSettles'] as const;
export type Verdict = (typeof verdicts)[number];

/** What happened to one Service or workload in one simulation. Durations are totals, in whole seconds. */
export interface Outcome {
  verdict: Verdict;
  /** Working pods before the disruption, and the fewest during it. */
  working: { before: number; fewest: number };
  /** Time with fewer working pods than before, but at least one. */
  reducedSeconds: number;
  /** Time without any working pod. */
  downSeconds: number;
  /** Services only: time during which a pod that is dead, or not yet serving, got traffic. */
  deadTrafficSeconds: number;
  /** It was still down at the end, so `downSeconds` is only how long it was observed. */
  staysDown: boolean;
  /** Likewise for `reducedSeconds`. */
  staysReduced?: boolean;
  /** Likewise for `deadTrafficSeconds`. */
  deadTrafficStays?: boolean;
  /** Only in the row without disruptions: the dead traffic was there from the first moment. */
  hasDeadTrafficAtStart?: boolean;
  /** What decided it, most important first. Never empty if `cellFails`. */
  causes: Cause[];
}

/** Applying unchanged manifests must not remove pods that the load needs, even if some are left. */
const isScaleDownByApply = ({ type }: Cause) => type === 'replicasBesideAutoscaler' || type === 'replicasRemoved';

/** Whether the table marks, numbers and explains it as a failure of its column. */
export const cellFails = ({ verdict, causes, hasDeadTrafficAtStart = false }: Outcome): boolean =>
  verdicts.indexOf(verdict) >= verdicts.indexOf('down') || hasDeadTrafficAtStart || causes.some(isScaleDownByApply);

/** Whether it makes the result `fails`. A workload may go down, as long as no Service does. */
export const failsRun = (column: ObjectName, outcome: Outcome | undefined): boolean =>
  outcome !== undefined && cellFails(outcome) && (outcome.verdict !== 'down' || column.kind === 'Service');

/** Workloads that have as many pods on some nodes as their required rules allow. */
export interface Packing {
  nodes: string[];
  /** `keyOf` each. */
  workloads: string[];
}

/** The state from which an experiment starts. With only a seed, it is a likely one. */
export interface Variant {
  seed: number;
  /** The worst placement for a disruption of its nodes. */
  packing?: Packing;
  /** Each workload takes its `slowStartupMs`, if it has one. */
  isSlowStart?: boolean;
  /** Each autoscaled workload has its `peak`. It is part of a row, and so does not make a variant less likely. */
  isAtPeak?: boolean;
}

/**
 * The worst outcome among the seeds, with the first variant that had it, which the replay uses. Another variant is
 * taken only if its verdict is worse.
 */
export interface Cell extends Outcome, Variant {
  /** How many seeds had this verdict. 0 if only another variant had it. */
  seedsWithVerdict: number;
  /** Set if its row was not tried with all the seeds of the run. */
  seedsTried?: number;
  /** The outcome with the pods where they are in the learner's cluster. */
  currentPlacement?: Outcome;
}

export interface Row {
  /** One disruption, or two with `--faults=2`. Empty for what is wrong before any disruption. */
  disruptions: Disruption[];
  /** By `keyOf` the Service or workload. One that every variant left unaffected has no entry. */
  cells: Record<string, Cell>;
}

/** A cell that failed, and is better with an edit. */
export interface Improvement {
  disruptions: Disruption[];
  /** `keyOf` the Service or workload. */
  column: string;
  /** Omitted if it is then unaffected. */
  after?: Cell;
}

/** An edit with which some cells were better, and none was worse. */
export interface TestedEdit {
  changes: Edit;
  improvements: Improvement[];
}

export interface Advice {
  /** Each holds without the others. */
  edits: TestedEdit[];
  /** How many the tests took, and how many they were allowed. */
  simulations: number;
  budget: number;
  /** Some candidates were left untested. */
  isBudgetSpent: boolean;
}

export interface Report {
  /**
   * `fails`: some cell `failsRun`. `inconclusive`: none does, but a column could not be modelled.
   * `accepted` takes the place of `survives` if `--accept` left some objects out.
   */
  result: 'survives' | 'accepted' | 'fails' | 'inconclusive';
  /** With `--accept`: the objects, modelled or not, that `result` says nothing about. */
  accepted?: ObjectName[];
  source: 'cluster' | 'files';
  nodes: string[];
  seeds: number;
  /** With `--faults=2`: how many pairs experiment/pairs.ts proposes, and how many the budget allowed. */
  pairs?: { possible: number; tried: number; budget: number };
  services: ObjectName[];
  workloads: ScenarioWorkload[];
  /** The row without disruptions comes first, and exists only if it has cells. */
  rows: Row[];
  notModelled: NotModelled[];
  /** It is from a release that left out Jobs, policies and the like, whatever their effect. */
  omissionsMayMatter?: boolean;
  assumptions: Assumption[];
  /** Only if the result is `fails`. */
  advice?: Advice;
}

/**
 * Whether a column fails before any disruption. The other rows then have a cell for it only if they make it
 * worse, so a missing cell means "not judged", not "unaffected".
 */
export function failsFromStart({ rows }: Pick<Report, 'rows'>, column: string): boolean {
  return rows.some(({ disruptions, cells }) => disruptions.length === 0 && cells[column] !== undefined);
}

export const isAccepted = ({ accepted = [] }: Pick<Report, 'accepted'>, object: ObjectName): boolean =>
  accepted.some((each) => keyOf(each) === keyOf(object));

/** The objects that are not modelled, and that make the result at best inconclusive. */
export const blockingObjects = (report: Pick<Report, 'accepted' | 'notModelled'>): NotModelled[] =>
  report.notModelled.filter(({ object, blocksVerdict }) => blocksVerdict && !isAccepted(report, object));

export interface RunOptions {
  faults: 1 | 2;
  /** Seeds are 1 to this number. In a scenario from a cluster, seed 1 has the current placement. */
  seeds: number;
  /** The most pairs to try. */
  budget: number;
}

export const defaultOptions: RunOptions = { faults: 1, seeds: 3, budget: 100 };

/** In simulations: one for each row and variant. */
export interface Progress {
  done: number;
  total: number;
  /** The table is complete. The count has started again, and `total` is the budget, which it need not reach. */
  isTestingEdits?: boolean;
}
