// Combines the outcomes of all variants into the cells of a row, and the rows into the result.

import {
  blockingObjects,
  type Cell,
  cellFails,
  failsRun,
  isAccepted,
  type Report,
  type Row,
  type Variant,
} from '../report.ts';
import { keyOf } from '../scenario.ts';
import { worstOf } from './timeline.ts';
import type { TrialResult } from './trials.ts';

const isLikely = ({ packing, isSlowStart }: Variant) => !packing && !isSlowStart;

/** `results` are those of one row, and start with seed 1. */
function cellOf(
  results: readonly TrialResult[],
  column: string,
  { source, seeds }: Pick<Report, 'source' | 'seeds'>,
): Cell {
  const tried = results.map(({ variant, outcomes }) => ({ ...outcomes[column]!, ...variant }));
  // A reduced outcome that fails must not lose to a longer one that does not.
  const all = tried.some(cellFails) ? tried.filter(cellFails) : tried;
  const seedsTried = tried.filter(isLikely).length;
  const likely = all.filter(isLikely);
  const { verdict } = worstOf(all);
  const withVerdict = likely.filter((each) => each.verdict === verdict);
  return {
    // The durations of a likely variant are the more useful ones.
    ...worstOf(withVerdict.length > 0 ? withVerdict : all),
    seedsWithVerdict: withVerdict.length,
    ...(seedsTried < seeds && { seedsTried }),
    ...(source === 'cluster' && { currentPlacement: results[0]!.outcomes[column]! }),
  };
}

/** In the order of the trials. The row without disruptions is left out if it has no cells. */
export function rowsOf(results: readonly TrialResult[], run: Pick<Report, 'source' | 'seeds'>): Row[] {
  const rows = [...Map.groupBy(results, ({ disruptions }) => JSON.stringify(disruptions)).values()].map((ofRow) => {
    const { disruptions, outcomes } = ofRow[0]!;
    const cells = Object.keys(outcomes).map((column) => [column, cellOf(ofRow, column, run)] as const);
    return { disruptions, cells: Object.fromEntries(cells.filter(([, { verdict }]) => verdict !== 'unaffected')) };
  });
  return rows.filter(({ disruptions, cells }) => disruptions.length > 0 || Object.keys(cells).length > 0);
}

export function resultOf(
  report: Pick<Report, 'rows' | 'services' | 'workloads' | 'notModelled' | 'accepted'>,
): Report['result'] {
  const judged = [...report.services, ...report.workloads].filter((column) => !isAccepted(report, column));
  if (report.rows.some(({ cells }) => judged.some((column) => failsRun(column, cells[keyOf(column)])))) return 'fails';
  if (blockingObjects(report).length > 0) return 'inconclusive';
  return report.accepted?.length ? 'accepted' : 'survives';
}
