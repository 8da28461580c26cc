// Compares two reports, to show what an edit changed.

import {
  type Cell,
  cellFails,
  type Disruption,
  failsFromStart,
  type Outcome,
  type Report,
  type Row,
  verdicts,
} from './report.ts';
import { keyOf, type ObjectName, type PodTiming } from './scenario.ts';

export interface Change {
  disruptions: Disruption[];
  /** `keyOf` the object. */
  column: string;
  object: ObjectName;
  /** Omitted if it was, or is, unaffected. */
  before?: Cell;
  after?: Cell;
  direction: 'better' | 'worse';
}

export interface Comparison {
  /** Among the rows and columns that both reports have. */
  changes: Change[];
  /** How many more cells differ, but no more than a pod on another node would explain. */
  movedCells: number;
  addedColumns: ObjectName[];
  removedColumns: ObjectName[];
  addedRows: Disruption[][];
  removedRows: Disruption[][];
  /** Differences between the runs that can change a cell without any edit. */
  seeds: { before: number; after: number };
  changedTimings: ObjectName[];
  hasOtherNodes: boolean;
}

function disruptionKey(disruption: Disruption): string {
  if ('workload' in disruption) return `${disruption.type} ${keyOf(disruption.workload)}`;
  if ('node' in disruption) return `${disruption.type} ${disruption.node}`;
  if ('rack' in disruption) return `${disruption.type} ${disruption.rack}`;
  if ('zone' in disruption) return `${disruption.type} ${disruption.zone}`;
  return disruption.type;
}

/** Identifies a row across reports. */
export const rowKey = (disruptions: readonly Disruption[]): string => disruptions.map(disruptionKey).sort().join(' + ');

export const columnsOf = ({ services, workloads }: Pick<Report, 'services' | 'workloads'>): ObjectName[] => [
  ...services,
  ...workloads.map(({ kind, namespace, name }) => ({ kind, namespace, name })),
];

/** Reports are compared if they have the same source, and a Service or workload in common. */
export function areComparable(first: Report, second: Report): boolean {
  if (first.source !== second.source) return false;
  const keys = new Set(columnsOf(first).map(keyOf));
  return columnsOf(second).some((column) => keys.has(keyOf(column)));
}

/** Probes and heartbeats are periodic, so any edit shifts the durations a little. */
const noise = { seconds: 2, fraction: 0.2 };

function durationChange(before: number, after: number): number {
  const tolerance = Math.max(noise.seconds, noise.fraction * Math.max(before, after));
  return Math.abs(after - before) > tolerance ? after - before : 0;
}

const severity = (outcome: Outcome | undefined) => verdicts.indexOf(outcome?.verdict ?? 'unaffected');

/** Positive if `after` is worse, negative if it is better, and 0 if they differ only by noise. */
export function compareOutcomes(before: Outcome | undefined, after: Outcome | undefined): number {
  const byVerdict = severity(after) - severity(before);
  if (byVerdict !== 0) return byVerdict;
  // A reduced cell may fail or not.
  if (before && after && cellFails(before) !== cellFails(after)) return cellFails(after) ? 1 : -1;
  if (before?.verdict === 'down' && after?.verdict === 'down') {
    // If it stays down, the durations are only how long the experiment lasted.
    if (before.staysDown || after.staysDown) return Number(after.staysDown) - Number(before.staysDown);
    const byDowntime = durationChange(before.downSeconds, after.downSeconds);
    if (byDowntime !== 0) return byDowntime;
  }
  if (before?.verdict === 'reduced' && Boolean(before.staysReduced) !== Boolean(after?.staysReduced)) {
    return before.staysReduced ? -1 : 1;
  }
  if (before?.deadTrafficStays || after?.deadTrafficStays) {
    return Number(after?.deadTrafficStays ?? false) - Number(before?.deadTrafficStays ?? false);
  }
  return durationChange(before?.deadTrafficSeconds ?? 0, after?.deadTrafficSeconds ?? 0);
}

function missingFrom<T>(others: readonly T[], items: readonly T[], key: (item: T) => string): T[] {
  const keys = new Set(others.map(key));
  return items.filter((item) => !keys.has(key(item)));
}

/** Whether a workload was stuck in a row, and no longer is. */
const isUnblocked = (before: Row['cells'], after: Row['cells']): boolean =>
  Object.entries(before).some(([column, { verdict }]) => verdict === 'stuck' && after[column]?.verdict !== 'stuck');

/** Among the rows and columns that both reports have. */
export function changedCells(previous: Report, report: Report): Change[] {
  const previousColumns = new Set(columnsOf(previous).map(keyOf));
  const sharedColumns = columnsOf(report).filter((object) => previousColumns.has(keyOf(object)));
  const previousRows = new Map(previous.rows.map((row) => [rowKey(row.disruptions), row.cells]));
  const rows = [...report.rows];
  // The row for what is wrong from the start is left out when nothing is.
  if (!previousRows.has(rowKey([]))) previousRows.set(rowKey([]), {});
  if (!rows.some(({ disruptions }) => disruptions.length === 0)) rows.unshift({ disruptions: [], cells: {} });

  const changes: Change[] = [];
  for (const { disruptions, cells } of rows) {
    const previousCells = previousRows.get(rowKey(disruptions));
    if (!previousCells) continue;
    for (const object of sharedColumns) {
      const column = keyOf(object);
      const before = previousCells[column];
      const after = cells[column];
      const isJudged = (each: Report, cell?: Cell) => cell || disruptions.length === 0 || !failsFromStart(each, column);
      if (!isJudged(previous, before) || !isJudged(report, after)) continue;
      const difference = compareOutcomes(before, after);
      if (difference === 0) continue;
      // A blocked drain or rollout left the pods alone, so that it now reduces them is no change for the worse.
      if (!before && after && !cellFails(after) && isUnblocked(previousCells, cells)) continue;
      changes.push({ disruptions, column, object, before, after, direction: difference < 0 ? 'better' : 'worse' });
    }
  }
  return changes;
}

/** Rows that differ only in their nodes, racks or zones are of one kind. */
function kindOf(disruptions: readonly Disruption[]): string {
  const kinds = disruptions.map((each) => ('workload' in each ? disruptionKey(each) : each.type));
  return kinds.sort().join(' + ');
}

/**
 * Whether the other report has an outcome at least as bad as the worse side of the change, in a row of the same kind.
 * Which of those rows has it depends on where the pods happen to be.
 */
export function followsPlacement(
  { disruptions, column, before, after, direction }: Change,
  previous: Report,
  report: Report,
): boolean {
  const [outcome, other] = direction === 'worse' ? [after, previous] : [before, report];
  const kind = kindOf(disruptions);
  return other.rows.some((row) => {
    const cell = row.cells[column];
    return cell !== undefined && kindOf(row.disruptions) === kind && compareOutcomes(outcome, cell) >= 0;
  });
}

const disruptionsOf = ({ rows }: Report) => rows.map(({ disruptions }) => disruptions).filter(({ length }) => length);

function changedTimings(previous: Report, report: Report): ObjectName[] {
  const timings = new Map(previous.workloads.map((workload) => [keyOf(workload), workload.timing]));
  return report.workloads.filter((workload) => {
    const before = timings.get(keyOf(workload)) ?? workload.timing;
    const differs = (field: keyof PodTiming) => Math.abs(before[field] - workload.timing[field]) > noise.seconds * 1000;
    return differs('launchMs') || differs('startupMs') || differs('shutdownMs');
  });
}

export function compareReports(previous: Report, report: Report): Comparison {
  const differences = changedCells(previous, report);
  const changes = differences.filter((change) => !followsPlacement(change, previous, report));
  return {
    changes,
    movedCells: differences.length - changes.length,
    addedColumns: missingFrom(columnsOf(previous), columnsOf(report), keyOf),
    removedColumns: missingFrom(columnsOf(report), columnsOf(previous), keyOf),
    addedRows: missingFrom(disruptionsOf(previous), disruptionsOf(report), rowKey),
    removedRows: missingFrom(disruptionsOf(report), disruptionsOf(previous), rowKey),
    seeds: { before: previous.seeds, after: report.seeds },
    changedTimings: changedTimings(previous, report),
    hasOtherNodes: previous.nodes.join() !== report.nodes.join(),
  };
}
