import { expect, test } from 'vitest';
import { compareReports } from '../../experiments/whatif/compare.ts';
import { disruptionsText } from '../../experiments/whatif/text/names.ts';
import { cellAfterKey, type Grid, gridOf, groupRows, problemsOf } from './grid.ts';
import { down, reduced, runOf, webDeployment, webService } from './testing/runs.ts';

const states = ({ rows }: Grid) =>
  Object.fromEntries(rows.map((row) => [disruptionsText(row.disruptions), row.cells.map(({ state }) => state)]));

test('the rows are grouped by what they disrupt', () => {
  const groups = groupRows(gridOf(runOf({}).report).rows);
  expect(groups.map(({ title, rows }) => [title, rows.length])).toEqual([
    ['Pods', 2],
    ['Nodes', 5],
    ['Rollouts', 4],
    ['Control plane', 1],
  ]);
});

test('a column that fails from the start is not judged in the other rows', () => {
  const grid = gridOf(runOf({ 'Before any disruption': { [webService]: down } }).report);
  expect(states(grid)).toMatchObject({
    'Before any disruption': ['unaffected', 'down', 'unaffected', 'unaffected'],
    'Lose node-1': ['unaffected', 'notJudged', 'unaffected', 'unaffected'],
  });
});

test('the filter keeps the rows and columns that are down or have dead traffic', () => {
  const { report } = runOf({
    'Drain node-1': { [webDeployment]: reduced },
    'Lose node-1': { [webService]: down, [webDeployment]: reduced },
    'Lose node-2': { [webService]: { ...reduced, deadTrafficSeconds: 40 } },
  });
  expect(states(problemsOf(gridOf(report)))).toEqual({ 'Lose node-1': ['down'], 'Lose node-2': ['reduced'] });
});

test('the filter keeps a cell that an edit fixed', () => {
  const before = runOf({ 'Lose node-1': { [webService]: down } }).report;
  const after = runOf({}).report;
  const { rows } = problemsOf(gridOf(after, compareReports(before, after)));
  expect(rows).toMatchObject([{ cells: [{ state: 'unaffected', change: { direction: 'better', before: down } }] }]);
});

test.each([
  ['ArrowDown', false, [2, 1]],
  ['ArrowLeft', false, [1, 0]],
  ['PageUp', false, [0, 1]],
  ['End', false, [1, 3]],
  ['End', true, [11, 3]],
  ['Home', true, [0, 0]],
] as const)('%s (Ctrl: %s) moves from the second row and column to %j', (key, ctrlKey, [row, column]) => {
  const grid = gridOf(runOf({}).report);
  expect(cellAfterKey(grid, grid.rows[1]!.cells[1]!, { key, ctrlKey })).toBe(grid.rows[row]!.cells[column]!);
});
