// The tables of a report for a terminal: the verdicts, dead traffic, and the pairs that add something.
// Invariant: every verdict of a single disruption can be read from the table or from the lists below it.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { formatList } from '../../../explain/explanation.ts';
import { type Cell, cellFails, failsFromStart, type Report, type Row, type Verdict, verdicts } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import type { BadCell } from './bad-cells.ts';
import {
  cellText,
  conditionText,
  currentPlacementText,
  deadTrafficDuration,
  deadTrafficText,
  dropText,
  notJudgedText,
  variantWords,
  verdictText,
} from './cell-text.ts';
import { type Grid, type GridLine, renderGrid } from './grid.ts';
import { type Labels, labelsFor, markAccepted } from './names.ts';
import { applicationOf, groupOf, singleRows, sortedColumns } from './table-order.ts';
import { listItem, paragraph, type Screen, type Style, section, separated } from './terminal-text.ts';

interface Layout {
  report: Report;
  screen: Screen;
  labels: Labels;
  /** The rows with at most one disruption, and all columns, in the order in which they are shown. */
  singles: Row[];
  columns: ObjectName[];
  numbers: Map<Cell, number>;
}

/** In a longer table, the failures would be lost among the reduced cells. */
const maxTableLines = 90;

const verdictStyles: Record<Verdict, Style> = {
  unaffected: 'dim',
  reduced: 'yellow',
  down: 'red',
  stuck: 'red',
  neverSettles: 'red',
};

const everyItem = (items: readonly string[]) => formatList(items, items.length);

interface Table {
  rows: readonly Row[];
  columns: readonly ObjectName[];
  /** Undefined if the cell has nothing to show. */
  linesOf(cell: Cell): GridLine[] | undefined;
  filler: string;
}

function gridOf({ labels, report }: Layout, { rows, columns, linesOf, filler }: Table): Grid {
  const fillers = columns.map((object) => (failsFromStart(report, keyOf(object)) ? notJudgedText : filler));
  const linesAt = ({ cells }: Row, object: ObjectName) => {
    const cell = cells[keyOf(object)];
    return cell && linesOf(cell);
  };
  return {
    rows: rows.map(({ disruptions }) => ({ text: labels.disruptions(disruptions), group: groupOf(disruptions) })),
    columns: columns.map((object) => ({
      text: markAccepted(labels.object(object), object, report),
      group: applicationOf(object),
    })),
    cells: rows.map((row) => columns.map((object) => linesAt(row, object))),
    filler: (_row, column) => ({ text: fillers[column]!, style: 'dim' }),
  };
}

const numbered = ({ numbers }: Layout, cell: Cell, text: string) =>
  numbers.has(cell) ? `${text} [${numbers.get(cell)}]` : text;

function verdictLines(layout: Layout, cell: Cell): GridLine[] {
  const style = cellFails(cell) ? 'red' : verdictStyles[cell.verdict];
  // Whether a node holds one of several replicas nearly always depends on the seed, so `reduced` has no notes.
  if (!cellFails(cell)) return [{ text: cellText(cell), style }];
  const notes = [dropText(cell), conditionText(cell, layout.report.seeds), currentPlacementText(cell)];
  return [
    { text: numbered(layout, cell, cellText(cell)), style },
    ...notes.filter((text) => text !== undefined).map((text): GridLine => ({ text, style: 'dim' })),
  ];
}

/** One item for the objects that the same related disruptions reduce. */
function reducedList(layout: Layout, isListed: (row: Row, object: ObjectName) => boolean): string[] {
  const { singles, columns, labels, screen } = layout;
  const items = [...Map.groupBy(singles, ({ disruptions }) => groupOf(disruptions)).values()].flatMap((rows) => {
    const byRows = Map.groupBy(columns, (object) => {
      const listed = rows.filter((row) => isListed(row, object));
      return listed.map(({ disruptions }) => labels.disruptions(disruptions)).join(', ');
    });
    byRows.delete('');
    return [...byRows].map(([disruptions, objects]) => `${disruptions}: ${everyItem(objects.map(labels.object))}`);
  });
  return items.flatMap((text) => listItem(text, screen));
}

/** The whole table, unless it is long. Then only its rows and columns with a failure, and lists of the other cells. */
function verdictBlocks(layout: Layout): string[][] {
  const { singles, columns, screen } = layout;
  const linesOf = (cell: Cell) => verdictLines(layout, cell);
  const whole = renderGrid(gridOf(layout, { rows: singles, columns, linesOf, filler: 'unaffected' }), screen);
  if (whole.length <= maxTableLines) return [whole];

  const fails = (cell: Cell | undefined) => cell !== undefined && cellFails(cell);
  const badRows = singles.filter(({ cells }) => Object.values(cells).some(fails));
  const badColumns = columns.filter((object) => badRows.some(({ cells }) => fails(cells[keyOf(object)])));
  const table = gridOf(layout, { rows: badRows, columns: badColumns, linesOf, filler: 'unaffected' });
  const list = (stays: boolean) =>
    reducedList(layout, (row, object) => {
      const cell = row.cells[keyOf(object)];
      const isInTable = badRows.includes(row) && badColumns.includes(object);
      return cell !== undefined && !isInTable && Boolean(cell.staysReduced) === stays;
    });
  return [
    renderGrid(table, screen),
    section('Stays reduced', list(/* stays */ true), screen),
    section('Reduced for a while', list(/* stays */ false), screen),
  ];
}

const meanings: Partial<Record<Verdict, string>> = {
  reduced: 'fewer working pods',
  down: 'no working pod',
  stuck: 'needs someone to intervene',
  neverSettles: 'keeps changing by itself',
};

/** Defines the verdicts and variants that occur. */
function legend({ report, screen }: Layout): string[] {
  const cells = report.rows.flatMap((row) => Object.values(row.cells));
  const used = new Set(cells.flatMap(({ verdict, currentPlacement }) => [verdict, currentPlacement?.verdict]));
  const defined = verdicts.filter((verdict) => used.has(verdict) && verdict in meanings);
  const entries = defined.map((verdict) => `${verdictText(verdict)}: ${meanings[verdict]}`);
  const variants = new Set(cells.filter(cellFails).flatMap((cell) => variantWords(cell) ?? []));
  const lines = [entries.join('; '), ...Array.from(variants, ({ name, meaning }) => `${name}: ${meaning}`)];
  return lines.flatMap((line) => paragraph(line, screen, { style: 'dim' }));
}

/** Accounts for the cells that are shown nowhere else. */
function omissions({ report, singles, columns, labels, screen }: Layout): string[] {
  const unjudged = columns.filter((object) => failsFromStart(report, keyOf(object)));
  const quietRows = singles.filter(({ cells }) => Object.keys(cells).length === 0);
  const quietColumns = columns.filter((object) => !singles.some(({ cells }) => cells[keyOf(object)]));
  const sentences = [];
  if (unjudged.length > 0) {
    const names = everyItem(unjudged.map(labels.object));
    sentences.push(`Failing before any disruption, and so not judged where no cell is shown: ${names}.`);
  }
  if (unjudged.length < columns.length) {
    const names = quietRows.map(({ disruptions }) => labels.disruptions(disruptions));
    if (names.length > 0) sentences.push(`No effect in any placement: ${names.join(', ')}.`);
    if (quietColumns.length > 0) {
      sentences.push(`Unaffected by any one disruption: ${everyItem(quietColumns.map(labels.object))}.`);
    }
    if (columns.length > 2) sentences.push('Any other cell that is not shown is unaffected.');
  }
  return sentences.flatMap((text) => paragraph(text, screen));
}

function deadTrafficTable(layout: Layout): string[] {
  const { singles, columns, screen } = layout;
  function linesOf(cell: Cell): GridLine[] | undefined {
    if (cell.deadTrafficSeconds === 0) return undefined;
    return [{ text: numbered(layout, cell, deadTrafficDuration(cell)), style: 'yellow' }];
  }
  const table = renderGrid(gridOf(layout, { rows: singles, columns, linesOf, filler: 'none' }), screen);
  return section('Dead traffic: how long some requests went to a pod that did not serve', table, screen);
}

function pairTable(layout: Layout): string[] {
  const { report, columns, numbers, screen } = layout;
  const pairs = report.rows.filter(({ disruptions }) => disruptions.length === 2);
  if (pairs.length === 0) return [];
  function linesOf(cell: Cell): GridLine[] | undefined {
    if (!numbers.has(cell)) return undefined;
    if (cellFails(cell)) return verdictLines(layout, cell);
    return [{ text: numbered(layout, cell, deadTrafficText(cell)!), style: 'yellow' }];
  }
  const rows = pairs.filter(({ cells }) => Object.values(cells).some((cell) => numbers.has(cell)));
  const heading = `Pairs: ${rows.length} of ${pluralize(pairs.length, 'pair')} did more harm than either disruption alone`;
  const table = renderGrid(gridOf(layout, { rows, columns, linesOf, filler: 'no worse' }), screen);
  return [...paragraph(heading, screen, { style: 'bold' }), ...table];
}

export function renderTables(report: Report, bad: readonly BadCell[], screen: Screen): string[] {
  const layout: Layout = {
    report,
    screen,
    labels: labelsFor(report),
    singles: singleRows(report),
    columns: sortedColumns(report),
    numbers: new Map(bad.map(({ cell, number }) => [cell, number])),
  };
  return separated([
    ...verdictBlocks(layout),
    [...legend(layout), ...omissions(layout)],
    deadTrafficTable(layout),
    pairTable(layout),
  ]);
}
