// Splits fields at IFS characters. A run of whitespace is one delimiter; every other character delimits separately.

import { checkWordCount } from './limits.ts';

/** A piece of a word: quoted ones are neither split nor taken as patterns. `next`: a new word begins after it. */
export interface Piece {
  text: string;
  quoted: boolean;
  /** Whether * ? [ in it are meant as patterns. */
  pattern?: boolean;
  /** Whether it is split at blanks. */
  split?: boolean;
  next?: boolean;
  /** From $* or ${a[*]}, which an assignment joins with IFS. */
  isJoined?: boolean;
}

export interface Field {
  text: string;
  /** An empty word that stands between two characters which end words. */
  begun: boolean;
}

const separators = (ifs: string): RegExp => {
  const inside = (text: string) => text.replace(/[\\\]^-]/g, '\\$&');
  const blank = inside([...ifs].filter((char) => /[ \t\n]/.test(char)).join(''));
  const other = inside([...ifs].filter((char) => !/[ \t\n]/.test(char)).join(''));
  const blanks = blank ? `[${blank}]` : '(?:(?!))';
  return new RegExp(other ? `${blanks}*([${other}])${blanks}*|${blanks}+` : `${blanks}+()`, 'g');
};

/** The parts of a text; the first and the last are empty where it begins or ends with a separator, and join what stands beside them. */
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

/** The words of a line for `read`: at most `count`, the last of which keeps the rest as it is. */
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
  // one separator at the very end closes the last word
  if (rest !== '' || words.length === 0) words.push(words.length === count - 1 ? closed(rest, ifs) : rest);
  return words;
}

/** Without a single separator at its end: "a:" is the word "a". */
function closed(rest: string, ifs: string): string {
  const last = rest.at(-1) ?? '';
  return ifs.includes(last) && ![...rest.slice(0, -1)].some((char) => ifs.includes(char)) ? rest.slice(0, -1) : rest;
}
