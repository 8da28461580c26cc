const wordsOf = (name: string) => name.replace(/[\s\p{P}]+/gu, ' ').trim();

/** Ignores case, accents, extra spaces and punctuation, which vary when someone types their name again. */
export const isSameName = (a: string, b: string): boolean =>
  wordsOf(a).localeCompare(wordsOf(b), 'en', { sensitivity: 'base' }) === 0;
