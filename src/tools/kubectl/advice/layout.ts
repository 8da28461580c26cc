// Generates candidate fixes for a misindented line from the indentation of its neighbours.

import type { Edit } from './finding.ts';

export interface Move {
  edits: Edit[];
  /** The line's content and offset. */
  line: string;
  start: number;
  /** The indentation before and after. */
  from: number;
  to: number;
  /** Whether the line is no longer nested under the key that it was under. */
  leavesParent: boolean;
}

const maxLinesAbove = 20;
const indentStep = 2;

const indentOf = (line: string) => /^ */.exec(line)![0].length;
const isListItem = (line: string) => /^\s*- /.test(line);
const endsWithColon = (line: string) => /:\s*$/.test(line);
const opensBlock = (line: string) => /:\s*(#.*)?$/.test(line);
/** Past the dashes of list items. */
const keyColumnOf = (line: string) => /^\s*(- +)+/.exec(line)?.[0].length ?? indentOf(line);
const isText = (line: string | undefined): line is string =>
  line !== undefined && line.trim() !== '' && !/^(---|\s*#)/.test(line);

/** Every plausible reindentation of the lines within `near` lines of `offset`. */
export function movedLines(text: string, offset: number, near: number): Move[] {
  const lines = text.split('\n');
  const starts: number[] = [];
  let start = 0;
  for (const line of lines) {
    starts.push(start);
    start += line.length + 1;
  }
  const middle = starts.findLastIndex((each) => each <= offset);
  const moves: Move[] = [];
  for (let at = Math.max(0, middle - near); at <= middle + near; at++) {
    const line = lines[at];
    if (!isText(line)) continue;
    const from = indentOf(line);
    const last = endOfBlock(lines, at);
    const parentIndent = parentIndentOf(lines, at);
    const move = (to: number, end: number): Move => {
      const edits: Edit[] = [];
      for (let i = at; i <= end; i++) {
        if (lines[i]!.trim() === '') continue;
        const oldIndent = indentOf(lines[i]!);
        const newIndent = Math.max(0, oldIndent + to - from);
        edits.push({ start: starts[i]!, end: starts[i]! + oldIndent, text: ' '.repeat(newIndent) });
      }
      return { edits, line: line.trim(), start: starts[at]! + from, from, to, leavesParent: to <= parentIndent };
    };
    for (const to of columnsAbove(lines, at)) {
      if (to === from) continue;
      moves.push(move(to, last));
      if (last > at) moves.push(move(to, at));
    }
  }
  return moves;
}

/** The indentation of the nearest key above line `at` that opens a block and is indented less, or -1. */
function parentIndentOf(lines: string[], at: number): number {
  const own = indentOf(lines[at]!);
  const parent = lines.slice(0, at).findLast((line) => isText(line) && opensBlock(line) && keyColumnOf(line) < own);
  return parent === undefined ? -1 : keyColumnOf(parent);
}

/** The last line nested under line `at`. */
function endOfBlock(lines: string[], at: number): number {
  const line = lines[at]!;
  const own = indentOf(line);
  let last = at;
  for (let i = at + 1; i < lines.length; i++) {
    const each = lines[i]!;
    if (each.trim() === '') continue;
    // A list may have the same indentation as its key.
    const isChildList = endsWithColon(line) && !isListItem(line) && isListItem(each) && indentOf(each) === own;
    if (indentOf(each) <= own && !isChildList) break;
    last = i;
  }
  return last;
}

/** The columns that the preceding lines allow. */
function columnsAbove(lines: string[], at: number): Set<number> {
  const columns = new Set<number>();
  for (let i = at - 1; i >= 0 && i >= at - maxLinesAbove; i--) {
    const each = lines[i]!;
    if (/^---/.test(each)) break;
    if (!isText(each)) continue;
    columns.add(indentOf(each));
    columns.add(keyColumnOf(each));
    if (opensBlock(each)) columns.add(keyColumnOf(each) + indentStep);
  }
  // A document's first line has none above it.
  if (columns.size === 0) columns.add(0);
  return columns;
}
