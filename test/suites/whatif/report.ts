// Runs `whatif -o json` in a cluster's terminal, and reads its outcomes. The types are those that a user's script would
// write for the JSON, so that a change of that format fails the suite.

import type { AddonCluster } from '../../integration/support/index.ts';
import { nameOf } from './objects.ts';
import { type Column, type DisruptionKind, type Outcome, type Verdict, verdicts } from './outcome.ts';
import { targetNode, targetRack } from './trials.ts';

interface Reference {
  kind: string;
  name: string;
}

interface ReportedOutcome {
  verdict: Verdict;
  downSeconds: number;
  deadTrafficSeconds: number;
  staysDown: boolean;
}

interface Row {
  disruptions: { type: string; workload?: Reference; node?: string; rack?: string }[];
  /** Unaffected cells are left out. */
  cells: Record<string, ReportedOutcome & { currentPlacement?: ReportedOutcome }>;
}

export interface Report {
  result: 'survives' | 'inconclusive' | 'fails';
  services: Reference[];
  workloads: (Reference & { timing: { launchMs: number; startupMs: number } })[];
  rows: Row[];
}

const disruptionTypes: Record<DisruptionKind, string> = {
  'delete-pod': 'deletePod',
  drain: 'drainNode',
  'lose-node': 'loseNode',
  'lose-zone': 'loseRack',
  rollout: 'rollout',
  'bad-rollout': 'badRollout',
  'lose-control-plane': 'loseControlPlane',
};

export async function runWhatIf(cluster: AddonCluster): Promise<Report> {
  const { code, stdout, stderr } = await cluster.sh('whatif -o json');
  if (code > 1) throw new Error(`whatif exited with ${code}:\n${stderr}`);
  return JSON.parse(stdout);
}

function rowsOf({ rows }: Report, kind: DisruptionKind): Row[] {
  const found = rows.filter(({ disruptions }) => disruptions[0]?.type === disruptionTypes[kind]);
  if (found.length === 0) throw new Error(`whatif did not try ${kind}`);
  return found;
}

function cellOf(report: Report, row: Row, column: Column) {
  const isTested = [...report.services, ...report.workloads].some(({ kind, name }) => `${kind}/${name}` === column);
  if (!isTested) throw new Error(`whatif did not test ${column}`);
  const key = column.replace('/', '/default/');
  // A missing cell would then mean "not judged", and must not agree with an expected "unaffected".
  const failsFromStart = report.rows.some(({ disruptions, cells }) => disruptions.length === 0 && key in cells);
  if (failsFromStart) throw new Error(`whatif reports that ${column} fails before any disruption`);
  return row.cells[key];
}

function toOutcome(reported: ReportedOutcome | undefined): Outcome {
  if (!reported) return { verdict: 'unaffected' };
  const { verdict, staysDown, downSeconds, deadTrafficSeconds } = reported;
  return { verdict, downSeconds: staysDown ? Number.POSITIVE_INFINITY : downSeconds, deadTrafficSeconds };
}

/** The outcome of the disruption that a trial performs, with the pods where they are. */
export function currentOutcome(report: Report, kind: DisruptionKind, column: Column): Outcome {
  const row = rowsOf(report, kind).find(({ disruptions: [disruption] }) => {
    if (disruption?.workload) return disruption.workload.name === nameOf(column);
    if (disruption?.rack) return disruption.rack === targetRack.name;
    if (disruption?.node) return disruption.node === targetNode;
    return true;
  });
  if (!row) throw new Error(`whatif has no row of ${kind} for ${column}`);
  const cell = cellOf(report, row, column);
  if (cell && !cell.currentPlacement) throw new Error(`${kind}, ${column}: no outcome for the current placement`);
  return toOutcome(cell?.currentPlacement);
}

/** The worst outcome over all targets and seeds. */
export function worstOutcome(report: Report, kind: DisruptionKind, column: Column): Outcome {
  const outcomes = rowsOf(report, kind).map((row) => toOutcome(cellOf(report, row, column)));
  const worst = Math.max(...outcomes.map(({ verdict }) => verdicts.indexOf(verdict)));
  return {
    verdict: verdicts[worst] ?? 'unaffected',
    downSeconds: Math.max(...outcomes.map(({ downSeconds = 0 }) => downSeconds)),
    deadTrafficSeconds: Math.max(...outcomes.map(({ deadTrafficSeconds = 0 }) => deadTrafficSeconds)),
  };
}
