// Converts the problems of the last Apply into diagnostics.

import type { Mistake } from '../../../kubectl/advice/index.ts';
import { placeOf } from '../../../kubectl/advice/locate.ts';
import { plainLines } from '../../../lib/encoding/text.ts';
import type { Diagnostic } from '../../../manifests/diagnostic.ts';

/** Replaces only the lines that differ, so that the cursor stays in place. */
function editBetween(before: string, after: string) {
  const [old, fixed] = [before.split(/(?=\n)/), after.split(/(?=\n)/)];
  // At least one line is replaced, because `placeOf` has no empty places.
  const common = Math.min(old.length, fixed.length) - 1;
  let [head, tail] = [0, 0];
  while (head < common && old[head] === fixed[head]) head++;
  while (head + tail < common && old.at(-1 - tail) === fixed.at(-1 - tail)) tail++;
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
