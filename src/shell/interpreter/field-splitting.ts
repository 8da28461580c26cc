// Splits fields at IFS characters. A run of whitespace is one delimiter; every other character delimits separately.

import { checkWordCount } from './limits.ts';

/** Part of a word. Quoted parts are neither split nor globbed. `next`: a new word starts after it. */
export interface Piece {
  text: string;
  quoted: boolean;
  /** Whether * ? [ are glob characters. */
  pattern?: boolean;
  /** Whether it is subject to field splitting. */
  split?: boolean;
  next?: boolean;
  /** Whether the piece comes from $* or ${a[*]}, which an assignment joins with IFS. */
  isJoined?: boolean;
}

export interface Field {
  text: string;
  /** Marks an empty field between two delimiters. */
  begun: boolean;
}

const matchesNothing = '(?:(?!))';

/** Matches one delimiter. The first group holds its character, unless it is only whitespace. */
const separators = (ifs: string): RegExp => {
  const escapeForClass = (text: string) => text.replace(/[\\\]^-]/g, '\\$&');
  const blank = escapeForClass([...ifs].filter((char) => /[ \t\n]/.test(char)).join(''));
  const other = escapeForClass([...ifs].filter((char) => !/[ \t\n]/.test(char)).join(''));
  const blanks = blank ? `[${blank}]` : matchesNothing;
  return new RegExp(other ? `${blanks}*([${other}])${blanks}*|${blanks}+` : `${blanks}+()`, 'g');
};

/**
 * Splits text into fields. The first and last join the adjacent text, and are empty if the text starts or ends with a
 * separator.
 */
export function fieldsOf(text: string, ifs = ' \t\n'): Field[] {
  if (ifs === '') return [{ text, begun: false }];
  const fields: Field[] = [];
  let from = 0;
  for (const found of text.matchAll(separators(ifs))) {
    fields.push({ text: text.slice(from, found.index), begun: Boolean(found[1]) });
    checkWordCount(fields.length);
    from = found.index + found[0].length;
  }
  fields.push({ text: text.slice(from), begun: false });
  return fields;
}

/** Splits a line for `read` into at most `count` fields. The last holds the unsplit remainder. */
export function wordsOf(line: string, ifs = ' \t\n', count = Number.POSITIVE_INFINITY): string[] {
  if (ifs === '') return [line];
  const blanks = [...ifs].filter((char) => /[ \t\n]/.test(char));
  let start = 0;
  let end = line.length;
  while (start < end && blanks.includes(line[start]!)) start++;
  while (end > start && blanks.includes(line[end - 1]!)) end--;
  const text = line.slice(start, end);
  const words: string[] = [];
  let from = 0;
  for (const found of text.matchAll(separators(ifs))) {
    if (words.length === count - 1) break;
    words.push(text.slice(from, found.index));
    from = found.index + found[0].length;
  }
  const rest = text.slice(from);
  // A single trailing separator terminates the last field.
  if (rest !== '' || words.length === 0) words.push(words.length === count - 1 ? withoutTerminator(rest, ifs) : rest);
  return words;
}

/** Strips a single trailing separator: "a:" becomes "a". */
function withoutTerminator(rest: string, ifs: string): string {
  const last = rest.at(-1) ?? '';
  if (!ifs.includes(last)) return rest;
  const body = rest.slice(0, -1);
  const isSingleField = ![...body].some((char) => ifs.includes(char));
  return isSingleField ? body : rest;
}
