// Recognizes misspelt keywords.

import { editDistance } from '../../../base/lib/edit-distance.ts';

/** The name that `word` spells in any case, with at most one typo. Stricter than a suggestion: prose must not match. */
export function intendedName(word: string, names: readonly string[]): string | undefined {
  const written = word.toLowerCase();
  const within = (distance: number) =>
    names.find(
      (name) =>
        name[0] === written[0] &&
        Math.abs(name.length - written.length) <= distance &&
        editDistance(written, name.toLowerCase(), { transpositions: true }) <= distance,
    );
  return within(0) ?? within(1);
}
