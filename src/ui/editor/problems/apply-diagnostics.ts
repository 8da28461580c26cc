// Converts the problems of the last Apply into diagnostics.

import { plainLines } from '../../../base/lib/encoding/text.ts';
import type { Mistake } from '../../../tools/kubectl/advice/index.ts';
import { placeOf } from '../../../tools/kubectl/advice/locate.ts';
import type { Diagnostic } from '../../../tools/manifests/diagnostic.ts';

/** Every line but the first starts with the newline that precedes it. */
const splitBeforeNewlines = (text: string) => text.split(/(?=\n)/);

/** Replaces only the lines that differ, so that the cursor stays in place. */
function editBetween(before: string, after: string) {
  const old = splitBeforeNewlines(before);
  const fixed = splitBeforeNewlines(after);
  // At least one line is replaced, because `placeOf` has no empty places.
  const maxUnchanged = Math.min(old.length, fixed.length) - 1;
  // Count the unchanged lines at the start and at the end.
  let head = 0;
  let tail = 0;
  while (head < maxUnchanged && old[head] === fixed[head]) head++;
  while (head + tail < maxUnchanged && old.at(-1 - tail) === fixed.at(-1 - tail)) tail++;
  const offsetOf = (line: number) => old.slice(0, line).join('').length;
  return {
    ...placeOf(before, offsetOf(head), offsetOf(old.length - tail)),
    text: fixed.slice(head, fixed.length - tail).join(''),
  };
}

export function applyDiagnostics(text: string, mistakes: readonly Mistake[]): Diagnostic[] {
  return mistakes.map(({ fix, ...mistake }) => ({
    ...mistake,
    severity: 'error',
    fix: fix && { label: fix.label, edits: [editBetween(text, plainLines(fix.text))] },
  }));
}
