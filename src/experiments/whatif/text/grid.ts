// Lays out a sparse table for a terminal. A table that is too wide is split into parts, each of which omits the rows
// that have nothing to show in it. It is transposed if that makes it shorter. No cell is ever cut off.

import { fitLines, paint, type Screen, type Style, separated } from './terminal-text.ts';

interface Heading {
  text: string;
  /** If the table must be split, neighbouring columns of one group stay together. */
  group: string;
}

/** Each starts a line of its cell. */
export interface GridLine {
  text: string;
  style?: Style;
}

export interface Grid {
  rows: readonly Heading[];
  columns: readonly Heading[];
  /** By row and column. A missing cell has nothing to show. */
  cells: readonly (readonly (readonly GridLine[] | undefined)[])[];
  /** What stands for a missing cell. */
  filler(row: number, column: number): GridLine;
}

/** Some of a grid's columns, and the rows that have a cell in them. */
interface Part {
  columns: number[];
  rows: number[];
  labelWidth: number;
  widths: number[];
}

const gap = 2;
/** A heading or a note wraps, rather than make its column wider than this. */
const preferredWidth = 18;
const maxLabelWidth = 30;

const longest = (texts: readonly string[]) => texts.reduce((most, { length }) => Math.max(most, length), 0);
const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0);

function measure(grid: Grid, columns: number[], screen: Screen): Part {
  const rows = [...grid.rows.keys()].filter((row) => columns.some((column) => grid.cells[row]![column]));
  const labels = rows.map((row) => grid.rows[row]!.text);
  const labelWidth = Math.min(longest(labels), maxLabelWidth, Math.floor(screen.columns / 2));
  const widths = columns.map((column) => {
    const lines = rows.flatMap((row) => grid.cells[row]![column] ?? [grid.filler(row, column)]);
    const texts = [grid.columns[column]!.text, ...lines.map(({ text }) => text)];
    const needed = longest(texts.flatMap((text) => fitLines(text, preferredWidth)));
    // A single column takes what is left, so that it always fits.
    return columns.length === 1 ? screen.columns - labelWidth - gap : needed;
  });
  return { columns, rows, labelWidth, widths };
}

function fits(grid: Grid, columns: number[], screen: Screen): boolean {
  if (columns.length * gap > screen.columns) return false;
  const { labelWidth, widths } = measure(grid, columns, screen);
  return labelWidth + sum(widths) + gap * widths.length <= screen.columns;
}

/** Runs of neighbouring columns of the same group. */
function groupsOf(grid: Grid, columns: readonly number[]): number[][] {
  const groups: number[][] = [];
  for (const column of columns) {
    const last = groups.at(-1);
    if (last && grid.columns[last[0]!]!.group === grid.columns[column]!.group) last.push(column);
    else groups.push([column]);
  }
  return groups;
}

function split(grid: Grid, screen: Screen): Part[] {
  const used = [...grid.columns.keys()].filter((column) => grid.cells.some((row) => row[column]));
  const parts: number[][] = [];
  const fitsInLast = (columns: number[]) => parts.length > 0 && fits(grid, [...parts.at(-1)!, ...columns], screen);
  for (const group of groupsOf(grid, used)) {
    if (!fitsInLast(group)) parts.push([group.shift()!]);
    for (const column of group) {
      if (fitsInLast([column])) parts.at(-1)!.push(column);
      else parts.push([column]);
    }
  }
  return parts.map((columns) => measure(grid, columns, screen));
}

function renderRow(cells: readonly (readonly GridLine[])[], widths: readonly number[], screen: Screen): string[] {
  const wrapped = cells.map((lines, index) =>
    lines.flatMap(({ text, style }) => fitLines(text, widths[index]!).map((line) => ({ text: line, style }))),
  );
  const height = Math.max(...wrapped.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) => {
    const padded = wrapped.map((lines, index) => {
      const { text, style } = lines[line] ?? { text: '' };
      return paint(text, style, screen) + ' '.repeat(widths[index]! - text.length + gap);
    });
    return padded.join('').trimEnd();
  });
}

function renderPart(grid: Grid, part: Part, screen: Screen): string[] {
  const headings = part.columns.map((column): GridLine[] => [{ text: grid.columns[column]!.text, style: 'bold' }]);
  const body = part.rows.map((row) => [
    [{ text: grid.rows[row]!.text }],
    ...part.columns.map((column) => grid.cells[row]![column] ?? [grid.filler(row, column)]),
  ]);
  return [[[], ...headings], ...body].flatMap((cells) => renderRow(cells, [part.labelWidth, ...part.widths], screen));
}

const transpose = ({ rows, columns, cells, filler }: Grid): Grid => ({
  rows: columns,
  columns: rows,
  cells: columns.map((_, column) => cells.map((row) => row[column])),
  filler: (row, column) => filler(column, row),
});

export function renderGrid(grid: Grid, screen: Screen): string[] {
  const partsOf = (each: Grid) => split(each, screen).map((part) => renderPart(each, part, screen));
  const upright = partsOf(grid);
  if (upright.length <= 1) return separated(upright);
  const uprightLines = separated(upright);
  const transposedLines = separated(partsOf(transpose(grid)));
  return transposedLines.length < uprightLines.length ? transposedLines : uprightLines;
}
