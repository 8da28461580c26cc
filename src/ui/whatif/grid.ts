// Arranges a report as the dialog's table: columns, groups of rows, and what each cell shows.

import { type Change, type Comparison, columnsOf, rowKey } from '../../experiments/whatif/compare.ts';
import {
  type Cell,
  cellFails,
  type Disruption,
  failsFromStart,
  type Report,
  type Verdict,
} from '../../experiments/whatif/report.ts';
import { keyOf, type ObjectName } from '../../experiments/whatif/scenario.ts';

export type CellState = Verdict | 'notJudged';

interface GridColumn {
  key: string;
  object: ObjectName;
}

export interface GridCell {
  /** The same in every run, so that a selection outlives *Run again*. */
  id: string;
  disruptions: Disruption[];
  column: GridColumn;
  state: CellState;
  /** Absent if it is unaffected or not judged. */
  outcome?: Cell;
  change?: Change;
}

export interface GridRow {
  key: string;
  disruptions: Disruption[];
  cells: GridCell[];
}

export interface Grid {
  columns: GridColumn[];
  rows: GridRow[];
}

const groupTitles = [
  'From the start',
  'Pods',
  'Nodes',
  'Rollouts',
  'Autoscaling',
  'Control plane',
  'Two at once',
] as const;
type GroupTitle = (typeof groupTitles)[number];

const groupOfType: Record<Disruption['type'], GroupTitle> = {
  deletePod: 'Pods',
  loseAllPods: 'Pods',
  drainNode: 'Nodes',
  upgradeNodes: 'Nodes',
  loseNode: 'Nodes',
  loseRack: 'Nodes',
  loseZone: 'Nodes',
  rollout: 'Rollouts',
  release: 'Rollouts',
  badRollout: 'Rollouts',
  scaleToMaximum: 'Autoscaling',
  scaleToMinimum: 'Autoscaling',
  applyAgain: 'Autoscaling',
  loseControlPlane: 'Control plane',
};

function groupOf([first, second]: readonly Disruption[]): GroupTitle {
  if (!first) return 'From the start';
  return second ? 'Two at once' : groupOfType[first.type];
}

const cellId = (disruptions: Disruption[], column: string) => `${rowKey(disruptions)} ${column}`;

/** The rows are in the order of their groups. */
export function gridOf(report: Report, comparison?: Comparison): Grid {
  const columns = columnsOf(report).map((object) => ({ key: keyOf(object), object }));
  const changes = new Map(comparison?.changes.map((change) => [cellId(change.disruptions, change.column), change]));
  const notJudged = new Set(columns.filter(({ key }) => failsFromStart(report, key)));

  const rows = report.rows.map(({ disruptions, cells }) => {
    const cellOf = (column: GridColumn): GridCell => {
      const id = cellId(disruptions, column.key);
      const outcome = cells[column.key];
      const state = outcome?.verdict ?? (notJudged.has(column) ? 'notJudged' : 'unaffected');
      return { id, disruptions, column, state, outcome, change: changes.get(id) };
    };
    return { key: rowKey(disruptions), disruptions, cells: columns.map(cellOf) };
  });
  return { columns, rows: groupRows(rows).flatMap((group) => group.rows) };
}

/** Leaves out empty groups. */
export function groupRows(rows: readonly GridRow[]): { title: string; rows: GridRow[] }[] {
  return groupTitles
    .map((title) => ({ title, rows: rows.filter(({ disruptions }) => groupOf(disruptions) === title) }))
    .filter((group) => group.rows.length > 0);
}

function isProblem({ outcome }: GridCell): boolean {
  return outcome !== undefined && (cellFails(outcome) || outcome.deadTrafficSeconds > 0);
}

/** The rows and columns that have a problem. A changed cell counts too, so that a fix does not vanish from view. */
export function problemsOf({ columns, rows }: Grid): Grid {
  const isShown = (cell: GridCell) => isProblem(cell) || cell.change !== undefined;
  const shownColumns = new Set(rows.flatMap(({ cells }) => cells.filter(isShown).map(({ column }) => column)));
  return {
    columns: columns.filter((column) => shownColumns.has(column)),
    rows: rows
      .filter(({ cells }) => cells.some(isShown))
      .map((row) => ({ ...row, cells: row.cells.filter(({ column }) => shownColumns.has(column)) })),
  };
}

export const findCell = ({ rows }: Grid, id: string | undefined): GridCell | undefined =>
  rows.flatMap(({ cells }) => cells).find((cell) => cell.id === id);

const rowsPerPage = 10;

/** Where a key moves from a cell, as in ARIA's grid pattern. Undefined if the key has no meaning here. */
export function cellAfterKey(
  { columns, rows }: Grid,
  from: GridCell,
  { key, ctrlKey }: Pick<KeyboardEvent, 'key' | 'ctrlKey'>,
): GridCell | undefined {
  const row = rows.findIndex(({ cells }) => cells.includes(from));
  const column = columns.indexOf(from.column);
  const lastRow = rows.length - 1;
  const lastColumn = columns.length - 1;
  const targets: Record<string, [row: number, column: number]> = {
    ArrowUp: [row - 1, column],
    ArrowDown: [row + 1, column],
    ArrowLeft: [row, column - 1],
    ArrowRight: [row, column + 1],
    PageUp: [row - rowsPerPage, column],
    PageDown: [row + rowsPerPage, column],
    Home: [ctrlKey ? 0 : row, 0],
    End: [ctrlKey ? lastRow : row, lastColumn],
  };
  const target = targets[key];
  if (!target) return undefined;
  const clamp = (index: number, last: number) => Math.max(0, Math.min(index, last));
  return rows[clamp(target[0], lastRow)]?.cells[clamp(target[1], lastColumn)];
}
