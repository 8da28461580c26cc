// Makes a log shorter without losing a distinct message.

import { pluralize } from '../../base/lib/pluralize.ts';

const colourCode = /\p{Cc}\[[\d;]*m/gu;
/** Any number but an HTTP status. */
const variableNumber = /(?<= )([1-5]\d\d)(?= |$)|\d+/g;
/** Short lines, such as those of tracebacks, repeat without being noise. */
const minRepeats = 6;
const keptAtEnd = 2;
/** This many different lines in the same order as before are a repeated passage. */
const minPassageLines = 4;

export const withoutColours = (log: string): string => log.replace(colourCode, '');

const shapeOf = (line: string) => line.replace(variableNumber, '$1');

/** Of a passage that repeats an earlier one, such as a traceback after each restart, keeps the last line. */
function withoutRepeatedPassages(lines: readonly string[]): string[] {
  const shapes = lines.map(shapeOf);
  const firstIndexes = new Map<string, number>();
  const kept: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const opening = shapes.slice(i, i + minPassageLines);
    const key = opening.join('\n');
    const earlier = firstIndexes.get(key);
    if (earlier === undefined && new Set(opening).size === minPassageLines) firstIndexes.set(key, i);
    if (earlier !== undefined) {
      let length = minPassageLines;
      while (shapes[i + length] === shapes[earlier + length]) length++;
      kept.push(`… ${pluralize(length - 1, 'line')} like earlier ones left out …`);
      i += length - 1;
    }
    kept.push(lines[i] ?? '');
  }
  return kept;
}

/** Of lines that differ only in their numbers, such as those of a probe, keeps the first and the last ones. */
export function withoutRepeats(log: string): string {
  const lines = withoutRepeatedPassages(log.split(/\r?\n/));
  const shapes = lines.map(shapeOf);
  const totals = new Map<string, number>();
  for (const shape of shapes) totals.set(shape, (totals.get(shape) ?? 0) + 1);

  const counts = new Map<string, number>();
  const kept = lines.flatMap((line, i) => {
    const shape = shapes[i] ?? '';
    const total = totals.get(shape) ?? 0;
    const count = (counts.get(shape) ?? 0) + 1;
    counts.set(shape, count);
    if (total < minRepeats || count > total - keptAtEnd) return line;
    if (count > 1 || line.trim() === '') return [];
    return `${line}  (and ${pluralize(total - keptAtEnd - 1, 'similar line')} left out)`;
  });
  return kept.join('\n');
}
