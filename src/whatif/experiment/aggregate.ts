// Combines the outcomes of all seeds into the cells of a row, and the rows into the result.

import { blockingObjects, type Cell, type Outcome, type Report, type Row } from '../report.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { worstOf } from './timeline.ts';

/** `bySeed` starts with seed 1, and each entry has every column. */
export function cellsOf(bySeed: readonly Record<string, Outcome>[], source: Scenario['source']): Row['cells'] {
  const cells: Record<string, Cell> = {};
  for (const [column, first] of Object.entries(bySeed[0] ?? {})) {
    const outcomes = bySeed.map((each) => each[column]!);
    const worst = worstOf(outcomes);
    if (worst.verdict === 'unaffected') continue;
    cells[column] = {
      ...worst,
      seed: outcomes.indexOf(worst) + 1,
      seedsWithVerdict: outcomes.filter(({ verdict }) => verdict === worst.verdict).length,
      ...(source === 'cluster' && { currentPlacement: first }),
    };
  }
  return cells;
}

export function resultOf(report: Pick<Report, 'rows' | 'services' | 'notModelled' | 'accepted'>): Report['result'] {
  const services = new Set(report.services.map(keyOf));
  const accepted = new Set(report.accepted?.map(keyOf));
  const isFailure = ([column, { verdict }]: [string, Cell]) =>
    !accepted.has(column) && (verdict === 'stuck' || (verdict === 'down' && services.has(column)));
  if (report.rows.some(({ cells }) => Object.entries(cells).some(isFailure))) return 'fails';
  if (blockingObjects(report).length > 0) return 'inconclusive';
  return accepted.size > 0 ? 'accepted' : 'survives';
}
