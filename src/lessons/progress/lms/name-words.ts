// Splits people's names into words, for comparison with a roster.

const wordsOf = (name: string): string[] =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll('’', "'")
    .split(/[\s,]+/)
    .filter(Boolean);

/** Ignores case, spacing and the order of words, so that "Lovelace, Ada" equals "ada lovelace". */
export const comparableName = (name: string): string => wordsOf(name).sort().join(' ');

/** Also ignores accents and punctuation. */
export function looseWords(name: string): string[] {
  const plain = name.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  return plain.match(/[\p{L}\p{N}]+/gu) ?? [];
}
