// Translates Perl's inline flags and Unicode classes, which earlier releases accepted, to POSIX bracket expressions.

import { attempt } from '../../../lib/errors.ts';
import { memoize } from '../../../lib/memoize.ts';

/** `(?i)`, `(?-i)` or the start of `(?i:...)`. */
export const inlineFlags = /\(\?(?=[ims-])([ims]*)(?:-([ims]+))?([:)])/;
export const unicodeClass = /\\([pP])(?:\{(\^?)(\w+)\}|([A-Z]))/;

const posixClasses = new Map(Object.entries({ L: 'alpha', Lu: 'upper', Ll: 'lower', P: 'punct', Cc: 'cntrl' }));
/** The later planes have only tags, variation selectors and private use. */
const codePoints = 0x40000;

/** Undefined if the class is unknown, or has characters that are special inside brackets. */
const membersOf = memoize((name) => {
  if (posixClasses.has(name)) return `[:${posixClasses.get(name)}:]`;
  const member = attempt(() => new RegExp(`\\p{${name}}`, 'u')) ?? attempt(() => new RegExp(`\\p{sc=${name}}`, 'u'));
  if (!member || member.test('[]^-\\/\n')) return undefined;
  let ranges = '';
  for (let code = 1; code < codePoints; code++) {
    const first = code;
    while (member.test(String.fromCodePoint(code))) code++;
    if (code > first) ranges += `${String.fromCodePoint(first)}-${String.fromCodePoint(code - 1)}`;
  }
  return ranges;
});

const classOrEscape = new RegExp(String.raw`${unicodeClass.source}|\\.`, 'g');

/** A class that has no translation is left as it is. */
export const withoutUnicodeClasses = (token: string): string =>
  token.replace(classOrEscape, (all, letter?: string, caret?: string, long?: string, short = '') => {
    if (!letter) return all;
    const members = membersOf(long ?? short);
    if (!members) return all;
    const isNegated = (letter === 'P') !== (caret === '^');
    if (token === all) return `[${isNegated ? '^' : ''}${members}]`;
    return isNegated ? all : members;
  });

function bothCases(item: string): string {
  if (/^\[:(upper|lower):\]$/.test(item)) return '[:alpha:]';
  if (!/^(\p{LC}|[a-z]-[a-z]|[A-Z]-[A-Z])$/u.test(item)) return item;
  const other = item === item.toLowerCase() ? item.toUpperCase() : item.toLowerCase();
  // The upper case of ß is SS.
  return other.length === item.length ? item + other : item;
}

/** The opening bracket, a class, an escape, a range or a character. */
const bracketItem = /^\[\^?|\[:\w+:\]|\\x\w\w|\\.|.-[^\]]|./gu;

function ignoringCase(token: string): string {
  if (token.startsWith('[')) return token.replace(bracketItem, bothCases);
  const members = bothCases(token);
  return members === token ? token : `[${members}]`;
}

/** `i` lasts until the end of the enclosing group. `s` is the default in POSIX, and `m` has no translation. */
export function withoutInlineFlags(tokens: string[]): string[] {
  const enclosing: boolean[] = [];
  let ignoresCase = false;
  const result: string[] = [];
  for (const token of tokens) {
    if (token === ')') ignoresCase = enclosing.pop() ?? ignoresCase;
    if (!token.startsWith('(')) {
      result.push(ignoresCase ? ignoringCase(token) : token);
      continue;
    }
    const [, enabled = '', disabled = '', terminator] = inlineFlags.exec(token) ?? [];
    const opensGroup = terminator !== ')';
    if (opensGroup) {
      enclosing.push(ignoresCase);
      result.push(terminator === ':' ? '(?:' : token);
    }
    if (enabled.includes('i')) ignoresCase = true;
    if (disabled.includes('i')) ignoresCase = false;
  }
  return result;
}
