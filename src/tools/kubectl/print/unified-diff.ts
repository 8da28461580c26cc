// Compares two texts in the format of `diff -u`.

import { type StructuredPatchHunk, structuredPatch } from 'diff';

/** The search is quadratic in the number of edits to lines that occur in both texts, so those are limited. */
const maxCostlyEdits = 4000;

export const splitLines = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
const joinLines = (lines: string[]): string => lines.map((line) => `${line}\n`).join('');

function countMissing(lines: string[], other: string[]): number {
  const present = new Set(other);
  return lines.filter((line) => !present.has(line)).length;
}

/** A minimal diff or, beyond the limit, one hunk that replaces the whole text. */
export function findHunks(before: string[], after: string[]): StructuredPatchHunk[] {
  const maxEditLength = maxCostlyEdits + countMissing(before, after) + countMissing(after, before);
  const patch = structuredPatch('', '', joinLines(before), joinLines(after), '', '', { context: 3, maxEditLength });
  if (patch) return patch.hunks;
  const lines = [...before.map((line) => `-${line}`), ...after.map((line) => `+${line}`)];
  return [{ oldStart: 1, oldLines: before.length, newStart: 1, newLines: after.length, lines }];
}

/** GNU diff omits a count of 1; the package's `formatPatch` does not. */
function range(start: number, count: number): string {
  if (count === 0) return `${start - 1},0`;
  if (count === 1) return `${start}`;
  return `${start},${count}`;
}

/** Empty when the texts are equal. */
export function unifiedDiff(before: string, after: string, nameBefore: string, nameAfter: string): string {
  if (before === after) return '';
  const hunks = findHunks(splitLines(before), splitLines(after)).map(
    ({ oldStart, oldLines, newStart, newLines, lines }) =>
      `@@ -${range(oldStart, oldLines)} +${range(newStart, newLines)} @@\n${joinLines(lines)}`,
  );
  return `--- ${nameBefore}\n+++ ${nameAfter}\n${hunks.join('')}`;
}
