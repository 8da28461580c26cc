// The sentence that says what went wrong in a run.

import { formatValue } from '../../../base/lib/field-changes.ts';
import type { Difference, Violation } from '../report.ts';

const maxValueLength = 80;
/** How much of a long value is shown before its first difference. */
const contextLength = 20;

/** Long values, such as files, are cut so that their first difference shows. */
function valueTexts(first: unknown, second: unknown): [string, string] {
  const [a, b] = [JSON.stringify(first) ?? 'unset', JSON.stringify(second) ?? 'unset'];
  let shared = 0;
  while (shared < a.length && a[shared] === b[shared]) shared++;
  const isHidden = shared > maxValueLength - contextLength && Math.max(a.length, b.length) > maxValueLength;
  const cut = (text: string) => formatValue(isHidden ? `…${text.slice(shared - contextLength)}` : text, maxValueLength);
  return [cut(a), cut(b)];
}

function countText({ object, actual, expected }: Difference & { type: 'count' }, without: string): string {
  if (actual === 0 && expected === 1) return `${object} is missing, although it exists ${without}`;
  if (actual === 1 && expected === 0) return `${object} exists, although it does not ${without}`;
  return `the number of ${object} is ${actual}, but ${expected} ${without}`;
}

export function differenceText(difference: Difference, without: string): string {
  if (difference.type === 'count') return countText(difference, without);
  if (difference.type === 'regenerated')
    return `${difference.field} of ${difference.object} has a new random value, but keeps its value ${without}`;
  const [actual, expected] = valueTexts(difference.actual, difference.expected);
  return `${difference.field} of ${difference.object} is ${actual}, but ${expected} ${without}`;
}

/** A comment in its first line stands for it. */
function invariantText(expression: string): string {
  const comment = /^\/\/ *(.+)\n/.exec(expression)?.[1];
  return comment ? `"${comment}"` : expression;
}

export const withoutFaults = (count: number): string => (count === 1 ? 'without the fault' : 'without the faults');

/** `faults` is the number of faults in the run. */
export function violationText(violation: Violation, faults: number): string {
  const at = violation.line ? ` (line ${violation.line})` : '';
  switch (violation.type) {
    case 'differentState': {
      const lastWrite = violation.line ? ` (last written at line ${violation.line})` : '';
      return `Once the cluster has settled, ${differenceText(violation.differences[0]!, withoutFaults(faults))}${lastWrite}.`;
    }
    case 'deletion':
      return `It deletes ${violation.object}${at}, which it keeps ${withoutFaults(faults)}.`;
    case 'invariant':
      return `A write of ${violation.object}${at} breaks the invariant ${invariantText(violation.expression)}.`;
    case 'endlessWrites':
      return `It never settles: ${violation.field ? `${violation.field} of ` : ''}${violation.object} keeps changing${at}.`;
    case 'endlessErrors':
      return `It never settles, because every retry fails${at}: ${violation.message}`;
    case 'stuckDeletion':
      if (violation.finalizers.length === 0) return `The deletion of ${violation.object} never finishes.`;
      return `The deletion of ${violation.object} never finishes, because metadata.finalizers still has ${violation.finalizers.join(', ')}.`;
    case 'programError':
      return `It cannot continue${at}: ${violation.message}`;
  }
}
