// Numbers the bad cells of a report, for the table, the list of causes and `whatif replay N`.

import { compareOutcomes, rowKey } from '../compare.ts';
import { type Cell, cellFails, type Disruption, type Report, type Row } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { singleRows, sortedColumns } from './table-order.ts';

export interface BadCell {
  /** From 1. */
  number: number;
  disruptions: Disruption[];
  /** `keyOf` the object. */
  column: string;
  object: ObjectName;
  cell: Cell;
}

/** A pair's cell is a new finding only if it is worse than with each of the two disruptions alone. */
function newFindingTest({ rows }: Report): (row: Row, column: string) => boolean {
  const cellsByRow = new Map(rows.map(({ disruptions, cells }) => [rowKey(disruptions), cells]));
  return ({ disruptions, cells }, column) => {
    if (!cells[column]) return false;
    if (disruptions.length < 2) return true;
    return disruptions.every((alone) => compareOutcomes(cellsByRow.get(rowKey([alone]))?.[column], cells[column]) > 0);
  };
}

/** First the cells that fail, then those with only dead traffic, each in the order of the rows. */
export function badCells(report: Report): BadCell[] {
  const isNewFinding = newFindingTest(report);
  const columns = sortedColumns(report);
  const pairs = report.rows.filter(({ disruptions }) => disruptions.length === 2);
  const found = [...singleRows(report), ...pairs].flatMap((row) =>
    columns
      .filter((object) => isNewFinding(row, keyOf(object)))
      .map((object) => ({
        disruptions: row.disruptions,
        column: keyOf(object),
        object,
        cell: row.cells[keyOf(object)]!,
      })),
  );
  const failures = found.filter(({ cell }) => cellFails(cell));
  const deadTraffic = found.filter(({ cell }) => !cellFails(cell) && cell.deadTrafficSeconds > 0);
  return [...failures, ...deadTraffic].map((each, index) => ({ number: index + 1, ...each }));
}

/** "1-3, 7" for 1, 2, 3 and 7. */
function rangesText(ascending: readonly number[]): string {
  const ranges: { first: number; last: number }[] = [];
  for (const number of ascending) {
    const range = ranges.at(-1);
    if (range && number <= range.last + 1) range.last = number;
    else ranges.push({ first: number, last: number });
  }
  return ranges.map(({ first, last }) => (first === last ? `${first}` : `${first}-${last}`)).join(', ');
}

/** "[1-3, 7]". The cells are in ascending order. */
export const cellNumbersText = (cells: readonly Pick<BadCell, 'number'>[]): string =>
  `[${rangesText(cells.map(({ number }) => number))}]`;
