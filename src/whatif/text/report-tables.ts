// The tables of a report for a terminal: the verdicts, dead traffic, and the pairs that add something.

import { formatList } from '../../explain/explanation.ts';
import { compareStrings } from '../../lib/compare-strings.ts';
import { groupBy } from '../../lib/group-by.ts';
import { pluralize } from '../../lib/pluralize.ts';
import { columnsOf, rowKey } from '../compare.ts';
import { type Cell, type Disruption, failsFromStart, type Report, type Row, type Verdict } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import { type BadCell, isDownOrStuck } from './bad-cells.ts';
import {
  cellText,
  currentPlacementText,
  deadTrafficDuration,
  deadTrafficText,
  notJudgedText,
  seedsText,
} from './cell-text.ts';
import { type GridLine, renderGrid } from './grid.ts';
import { labelsFor } from './names.ts';
import { paragraph, type Screen, type Style, separated } from './terminal-text.ts';

const verdictStyles: Record<Verdict, Style> = { unaffected: 'dim', reduced: 'yellow', down: 'red', stuck: 'red' };

/** The disruptions of one workload belong together, as do all drains and all losses. */
function groupOf([disruption]: readonly Disruption[]): string {
  if (!disruption) return 'start';
  if ('workload' in disruption) return keyOf(disruption.workload);
  return disruption.type === 'drainNode' ? 'drains' : 'losses';
}

/** A Service usually has the name of its workload, and their columns then look alike. */
const applicationOf = ({ namespace, name }: ObjectName) => `${namespace}/${name}`;

interface Table {
  rows: readonly Row[];
  /** Undefined if the cell has nothing to show. `mark` is its number, such as " [3]", or empty. */
  linesOf(cell: Cell, mark: string): GridLine[] | undefined;
  filler: string;
}

export function renderTables(report: Report, bad: readonly BadCell[], screen: Screen): string[] {
  const labels = labelsFor(report);
  const columns = columnsOf(report).sort((a, b) => compareStrings(applicationOf(a), applicationOf(b)));
  const isJudged = columns.map((object) => !failsFromStart(report, keyOf(object)));
  const marks = new Map(bad.map(({ cell, number }) => [cell, ` [${number}]`]));

  function render({ rows, linesOf, filler }: Table): string[] {
    const cellAt = (row: Row, column: string) => {
      const cell = row.cells[column];
      return cell && linesOf(cell, marks.get(cell) ?? '');
    };
    const grid = {
      rows: rows.map(({ disruptions }) => ({ text: labels.disruptions(disruptions), group: groupOf(disruptions) })),
      columns: columns.map((object) => ({ text: labels.object(object), group: applicationOf(object) })),
      cells: rows.map((row) => columns.map((object) => cellAt(row, keyOf(object)))),
      filler: (_row: number, column: number): GridLine => ({
        text: isJudged[column] ? filler : notJudgedText,
        style: 'dim',
      }),
    };
    return renderGrid(grid, screen);
  }

  function verdictLines(cell: Cell, mark: string): GridLine[] {
    const notes = [seedsText(cell, report.seeds), currentPlacementText(cell)];
    // Whether a node holds one of several replicas nearly always depends on the seed.
    const shownNotes = isDownOrStuck(cell) ? notes.filter((text) => text !== undefined) : [];
    return [
      { text: cellText(cell) + mark, style: verdictStyles[cell.verdict] },
      ...shownNotes.map((text) => ({ text, style: 'dim' as const })),
    ];
  }

  const singleRows = report.rows.filter(({ disruptions }) => disruptions.length < 2);
  const singles = [...groupBy(singleRows, ({ disruptions }) => groupOf(disruptions)).values()].flat();

  function verdictTable(): string[] {
    return render({
      rows: singles,
      linesOf: (cell, mark) =>
        cell.verdict === 'unaffected' ? undefined : verdictLines(cell, isDownOrStuck(cell) ? mark : ''),
      filler: 'unaffected',
    });
  }

  /** Names the rows and columns that the table of verdicts omits. */
  function unaffectedLists(): string[] {
    const isAffected = (cell: Cell | undefined) => cell !== undefined && cell.verdict !== 'unaffected';
    const quietRows = singles
      .filter(({ disruptions, cells }) => disruptions.length > 0 && !Object.values(cells).some(isAffected))
      .map(({ disruptions }) => labels.disruptions(disruptions));
    const quietColumns = columns
      .filter((object) => !singles.some(({ cells }) => isAffected(cells[keyOf(object)])))
      .map(labels.object);
    const unjudged = columns.filter((_, index) => !isJudged[index]).map(labels.object);
    const sentences = [];
    if (unjudged.length > 0) {
      const names = formatList(unjudged, unjudged.length);
      sentences.push(`Failing before any disruption, and so not judged where no cell is shown: ${names}.`);
    }
    const hasJudged = unjudged.length < columns.length;
    if (hasJudged && quietRows.length > 0) sentences.push(`No effect: ${quietRows.join(', ')}.`);
    if (quietColumns.length > 0) {
      sentences.push(`Unaffected by any one disruption: ${formatList(quietColumns, quietColumns.length)}.`);
    }
    if (hasJudged && quietRows.length < singles.length)
      sentences.push('Any other cell that is not shown is unaffected.');
    return sentences.flatMap((text) => paragraph(text, screen));
  }

  function deadTrafficTable(): string[] {
    const table = render({
      rows: singles,
      linesOf: (cell, mark) =>
        cell.deadTrafficSeconds > 0 ? [{ text: deadTrafficDuration(cell) + mark, style: 'yellow' }] : undefined,
      filler: 'none',
    });
    if (table.length === 0) return [];
    const heading = 'Dead traffic: how long requests still went to a pod that did not serve';
    return [...paragraph(heading, screen, { style: 'bold' }), ...table];
  }

  function pairTable(): string[] {
    const pairs = report.rows.filter(({ disruptions }) => disruptions.length === 2);
    if (pairs.length === 0) return [];
    const table = render({
      rows: pairs,
      linesOf(cell, mark) {
        if (mark === '') return undefined;
        const deadTraffic = deadTrafficText(cell);
        return [...verdictLines(cell, mark), ...(deadTraffic ? [{ text: deadTraffic }] : [])];
      },
      filler: '-',
    });
    const shown = new Set(bad.map(({ disruptions }) => rowKey(disruptions)));
    const count = pairs.filter(({ disruptions }) => shown.has(rowKey(disruptions))).length;
    const heading = `Pairs: ${count} of ${pluralize(pairs.length, 'pair')} did more harm than either disruption alone`;
    return [...paragraph(heading, screen, { style: 'bold' }), ...table];
  }

  return separated([verdictTable(), unaffectedLists(), deadTrafficTable(), pairTable()]);
}
