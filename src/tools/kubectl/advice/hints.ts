// Hints printed after kubectl's error when a manifest is rejected.

import { AggregateCliError, StatusError } from '../cli/errors.ts';
import type { SourceText } from '../resource/files.ts';
import { advise } from './advise.ts';

const maxHints = 5;

/** One sentence for each mistake in the texts a failed command has read. */
export function hintsFor(texts: readonly SourceText[], error: unknown): string[] {
  const errors = error instanceof AggregateCliError ? error.errors : [error];
  const refusals = errors.flatMap((each) => (each instanceof StatusError ? [{ refusal: each.status }] : []));
  const hints = texts.flatMap(({ source, text }) => {
    const own = refusals.filter(({ refusal }) => texts.length === 1 || refusal.message?.includes(`"${source}"`));
    const place = source === 'STDIN' ? '' : ` of ${source}`;
    return advise(text, own)
      .filter(({ message }) => !refusals.some(({ refusal }) => refusal.message === message))
      .map(({ line, message }) => `Line ${line}${place}: ${message.replaceAll('`', '"')}`);
  });
  const left = hints.length - maxHints;
  return left > 0 ? [...hints.slice(0, maxHints), `and ${left} more`] : hints;
}
