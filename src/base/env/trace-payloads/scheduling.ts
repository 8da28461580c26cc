// What schedulers record about an attempt. The size of a record does not grow with the number of nodes.
//
// Verdicts are not stored per node and plugin. Filters run in order and stop at the first rejection, so the order and
// the rejecting plugin determine them all.

export type Rejection = {
  plugin: string;
  reasons: string[];
  /** The plugin excluded the node at PreFilter, so no filter ran on it. */
  preFilter?: boolean;
  /** The taint, labels or free resources that the plugin saw. */
  observed?: string;
};

/** `parts` are weighted scores, by plugin. */
export type NodeScore = { node: string; total: number; parts: Record<string, number> };

/** The detail of a `schedule` event. */
export type CycleRecord = {
  profile: string;
  /** The number of nodes in the cluster. */
  nodes: number;
  /** Filter plugins and extenders, in order. */
  filters: string[];
  /** The filters that did not apply to the pod. */
  skipped: string[];
  /** Score weights other than 1. */
  weights: Record<string, number>;
  /** The first rejected nodes. `moreRejected` counts the others. */
  rejected: (Rejection & { node: string })[];
  moreRejected?: (Rejection & { count: number })[];
  /** The best feasible nodes, highest total first. `moreScores` counts the others. */
  scores?: NodeScore[];
  moreScores?: { count: number; lowest: number; highest: number };
  chosen?: string;
  /** How many nodes have the highest total. */
  tied?: number;
  /** The pod's nominated node was feasible, so no other was evaluated. */
  nominated?: boolean;
  /** The failures of extenders that the cycle went on without. */
  ignoredErrors?: { point: 'filter' | 'score'; message: string }[];
};

/** What preemption compares candidates by, in order. */
export const preemptionCriteria = [
  'pdbViolations',
  'highestPriority',
  'prioritySum',
  'victimCount',
  'startTime',
] as const;

export type PreemptionCandidate = {
  node: string;
  /** The first victims of `victimCount`, highest priority first. */
  victims: { namespace: string; name: string; priority: number }[];
  victimCount: number;
  pdbViolations: number;
  /** The first criterion on which the nominated node was better. */
  lostOn?: (typeof preemptionCriteria)[number];
};

export type PreemptionRecord = {
  /** The priority of the preemptor. */
  priority: number;
  /** The best of `candidateCount`, starting with the nominated node. */
  candidates: PreemptionCandidate[];
  candidateCount: number;
  /** The nodes where preemption would not help, by reason. `nodes` has the first names. */
  unsuitable: { reason: string; nodes: string[]; count: number }[];
};

/** The detail of a `schedule failed` event. */
export type FailureRecord = {
  /** `cycle` is an error of a plugin or extender. `binding` covers Reserve to Bind. */
  stage: 'cycle' | 'postFilter' | 'binding';
  message: string;
  preemption?: PreemptionRecord;
};

/** Entries per list. */
const maxListed = 50;

function isSameRejection(a: Rejection, b: Rejection): boolean {
  if (a.plugin !== b.plugin || a.reasons.length !== b.reasons.length) return false;
  for (let i = 0; i < a.reasons.length; i++) if (a.reasons[i] !== b.reasons[i]) return false;
  return true;
}

export function listRejections(all: CycleRecord['rejected']): Pick<CycleRecord, 'rejected' | 'moreRejected'> {
  // Searching the few groups is several times faster than building a map key for every node.
  const groups: NonNullable<CycleRecord['moreRejected']> = [];
  function add(rejection: Rejection, limit: number): void {
    for (const group of groups) {
      if (isSameRejection(group, rejection)) {
        group.count++;
        return;
      }
    }
    const { plugin, reasons, preFilter } = rejection;
    // An extender may give a different reason for every node.
    if (groups.length >= limit) add({ plugin, reasons: ['various reasons'] }, Number.POSITIVE_INFINITY);
    else groups.push({ plugin, reasons, ...(preFilter && { preFilter }), count: 1 });
  }
  for (const rejection of all.slice(maxListed)) add(rejection, maxListed);
  return { rejected: all.slice(0, maxListed), ...(groups.length > 0 && { moreRejected: groups }) };
}

/** `chosen` is an index into `totals`. `scoreAt` is called only for the nodes that are listed. */
export function listScores(
  totals: readonly number[],
  chosen: number,
  scoreAt: (index: number) => NodeScore,
): Pick<CycleRecord, 'scores' | 'moreScores' | 'tied'> {
  const order = totals.map((_, i) => i).sort((a, b) => totals[b]! - totals[a]!);
  const listed = order.slice(0, maxListed);
  // The chosen node can be missing only if all listed nodes are tied with it, so it may replace the last one.
  if (!listed.includes(chosen)) listed[maxListed - 1] = chosen;
  const scores = listed.map(scoreAt);
  const tied = totals.filter((total) => total === totals[chosen]).length;
  if (order.length <= listed.length) return { scores, tied };

  const lowest = totals[order.at(-1)!]!;
  const highest = totals[order[maxListed]!]!;
  return { scores, tied, moreScores: { count: order.length - listed.length, lowest, highest } };
}
