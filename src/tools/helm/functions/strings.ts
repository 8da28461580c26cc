// Sprig's functions for strings, regular expressions, paths and URLs.

import { cleanPath } from '../../../base/files/path.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { quote, show } from '../../../base/lib/go-template/format.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { checkSize, type Dict, dict, isNil, stringOf, type Value } from '../../../base/lib/go-template/value.ts';
import { compileRegexp } from '../../../kubernetes/api/cel/regexp.ts';
import { baseName, dirName } from '../paths.ts';

/** In a replacement: `$$`, `$name` or `${name}`. */
const groupReference = /\$(?:\$|(\w+)|\{(\w+)\})/g;
const portOrBracket = /:\d*$|[[\]]/g;
const firstLetterOfWord = /(?<![\p{L}\d_])\p{L}/gu;
const firstCharacterOfWord = /(?<!\S)\S/gu;
const separatorAndInitial = /(?:^|(?<!^)[-_ ])([^-_ ])/g;

export const toText = (value: Value): string => (value instanceof Uint8Array ? stringOf(value) : show(value));
const toStrings = (value: Value) => (Array.isArray(value) ? value : [value]).filter((item) => !isNil(item)).map(toText);
const numbered = (parts: string[]): Dict => new Map(parts.map((part, i) => [`_${i}`, part]));

/** `checkSize` takes a number of items, and this many characters count as one. */
const charactersPerItem = 16;

function join(parts: string[], separator: string): string {
  checkSize(parts.reduce((sum, part) => sum + part.length + separator.length, 0) / charactersPerItem);
  return parts.join(separator);
}

const indent = (width: number, text: string) => ' '.repeat(width) + join(text.split('\n'), `\n${' '.repeat(width)}`);
const ellipsis = '...';
/** An abbreviation needs room for one character and an ellipsis, or for an ellipsis on each side. */
const minWidth = 4;
const minWidthForBothSides = 7;
const abbreviate = (width: number, text: string) =>
  width < minWidth || text.length <= width ? text : text.slice(0, width - ellipsis.length) + ellipsis;
const wordBoundary = /(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[-_ ]/g;
const separateWords = (separator: string) =>
  fn('string', (text) => text.replace(wordBoundary, separator).toLowerCase());

function trimAll(cutset: string, text: string): string {
  const chars = [...text];
  const isRetained = (char: string) => !cutset.includes(char);
  return chars.slice(chars.findIndex(isRetained), chars.findLastIndex(isRetained) + 1).join('');
}

function wrap(columns: number, newline: string, text: string, { breakWords }: { breakWords: boolean }): string {
  const width = Math.max(columns, 1);
  const lines: string[] = [];
  let at = 0;
  while (text.length - at > width) {
    if (text[at] === ' ') {
      at++;
      continue;
    }
    const space = text.slice(at, at + width + 1).lastIndexOf(' ');
    let end: number;
    if (space > 0) end = at + space;
    else if (breakWords) end = at + width;
    else end = text.indexOf(' ', at);
    if (end < 0) break;
    lines.push(text.slice(at, end));
    at = text[end] === ' ' ? end + 1 : end;
  }
  return join([...lines, text.slice(at)], newline);
}

type Matcher = ReturnType<ReturnType<typeof compileRegexp>['matcher']>;

/** As in Go, an empty match directly after another match does not count. A negative limit means all. */
function* matches(pattern: string, text: string, limit = -1): Generator<Matcher> {
  const matcher = compileRegexp(pattern).matcher(text);
  let count = 0;
  let previousEnd: number | undefined;
  while (count !== limit && matcher.find()) {
    if (matcher.end() === previousEnd) continue;
    previousEnd = matcher.end();
    count++;
    yield matcher;
  }
}

const findAll = (pattern: string, text: string, limit: number) =>
  Array.from(matches(pattern, text, limit), (match) => match.group() ?? '');

function replaceAll(pattern: string, text: string, replacement: (match: Matcher) => string): string {
  let result = '';
  let end = 0;
  for (const match of matches(pattern, text)) {
    result += text.slice(end, match.start()) + replacement(match);
    end = match.end();
  }
  return result + text.slice(end);
}

const expand = (template: string, match: Matcher) =>
  template.replace(groupReference, (_, bare?: string, braced?: string) => {
    const name = bare ?? braced;
    if (!name) return '$';
    const group = /^\d+$/.test(name) ? Number(name) : Number(match.pattern().namedGroups()[name]);
    return group <= match.groupCount() ? (match.group(group) ?? '') : '';
  });

function regexSplit(pattern: string, text: string, limit: number): string[] {
  const parts: string[] = [];
  let start: number | undefined;
  let end = 0;
  for (const match of matches(pattern, text)) {
    if (parts.length === limit - 1) break;
    start = match.start();
    if (match.end() > 0) parts.push(text.slice(end, start));
    end = match.end();
  }
  if (limit === 0) return [];
  if (start !== text.length) parts.push(text.slice(end));
  return parts;
}

const urlPattern =
  /^(?:(?<scheme>[a-z][\w+.-]*):)?(?:\/\/(?:(?<userinfo>[^/?#]*)@)?(?<host>[^/?#]*))?(?<rest>[^?#]*)(?:\?(?<query>[^#]*))?(?:#(?<fragment>.*))?/is;

function urlParse(url: string): Dict {
  const parts = urlPattern.exec(url)?.groups ?? {};
  const { scheme = '', userinfo = '', host = '', rest = '', query = '', fragment = '' } = parts;
  const opaque = scheme && !rest.startsWith('/') ? rest : '';
  const hostname = host.replace(portOrBracket, '');
  return dict({
    scheme,
    userinfo,
    host,
    hostname,
    opaque,
    path: opaque ? '' : decodeURIComponent(rest),
    query,
    fragment,
  });
}

function urlJoin(parts: Dict): string {
  const part = (key: string, before = '', after = '') => (parts.get(key) ? before + show(parts.get(key)) + after : '');
  const authority = part('host', `//${part('userinfo', '', '@')}`);
  const needsSlash = authority && !part('path').startsWith('/');
  const path = encodeURI(part('path', needsSlash ? '/' : ''));
  return part('scheme', '', ':') + (part('opaque') || authority + path) + part('query', '?') + part('fragment', '#');
}

export const stringFunctions: Functions = {
  toString: fn('any', toText),
  toStrings: fn('any', toStrings),
  quote: fn('...any', (...args) => toStrings(args).map(quote).join(' ')),
  squote: fn('...any', (...args) =>
    toStrings(args)
      .map((text) => `'${text}'`)
      .join(' '),
  ),
  cat: fn('...any', (...args) => toStrings(args).join(' ')),
  join: fn('string any', (separator, list) => join(toStrings(list), separator)),
  sortAlpha: fn('any', (list) => toStrings(list).sort()),
  indent: fn('int string', indent),
  nindent: fn('int string', (width, text) => `\n${indent(width, text)}`),
  upper: fn('string', (text) => text.toUpperCase()),
  lower: fn('string', (text) => text.toLowerCase()),
  title: fn('string', (text) => text.replace(firstLetterOfWord, (char) => char.toUpperCase())),
  untitle: fn('string', (text) => text.replace(firstCharacterOfWord, (char) => char.toLowerCase())),
  swapcase: fn('string', (text) =>
    text.replace(/(\p{Lu})|\p{Ll}/gu, (char, upper) => (upper ? char.toLowerCase() : char.toUpperCase())),
  ),
  snakecase: separateWords('_'),
  kebabcase: separateWords('-'),
  camelcase: fn('string', (text) => text.replace(separatorAndInitial, (_, char: string) => char.toUpperCase())),
  initials: fn('string', (text) => text.match(firstCharacterOfWord)?.join('') ?? ''),
  nospace: fn('string', (text) => text.replace(/\s/g, '')),
  trim: fn('string', (text) => text.trim()),
  trimAll: fn('string string', trimAll),
  trimPrefix: fn('string string', (prefix, text) => (text.startsWith(prefix) ? text.slice(prefix.length) : text)),
  trimSuffix: fn('string string', (suffix, text) =>
    suffix && text.endsWith(suffix) ? text.slice(0, -suffix.length) : text,
  ),
  trunc: fn('int string', (length, text) => (length < 0 ? text.slice(length) : text.slice(0, length))),
  substr: fn('int int string', (start, end, text) => text.slice(Math.max(start, 0), end < 0 ? undefined : end)),
  abbrev: fn('int string', abbreviate),
  abbrevboth: fn('int int string', (left, width, text) => {
    if (text.length <= width || (left > 0 && width < minWidthForBothSides)) return text;
    const offset = Math.min(left, text.length - width + ellipsis.length);
    return offset <= minWidth
      ? abbreviate(width, text)
      : ellipsis + abbreviate(width - ellipsis.length, text.slice(offset));
  }),
  wrap: fn('int string', (width, text) => wrap(width, '\n', text, { breakWords: false })),
  wrapWith: fn('int string string', (width, newline, text) => wrap(width, newline || '\n', text, { breakWords: true })),
  repeat: fn('int string', (count, text) => {
    checkSize((count * text.length) / charactersPerItem);
    return text.repeat(count);
  }),
  replace: fn('string string string', (from, to, text) => join(from ? text.split(from) : ['', ...text, ''], to)),
  contains: fn('string string', (part, text) => text.includes(part)),
  hasPrefix: fn('string string', (prefix, text) => text.startsWith(prefix)),
  hasSuffix: fn('string string', (suffix, text) => text.endsWith(suffix)),
  plural: fn('string string int', (one, many, count) => (count === 1 ? one : many)),
  splitList: fn('string string', (separator, text) => text.split(separator)),
  split: fn('string string', (separator, text) => numbered(text.split(separator))),
  splitn: fn('string int string', (separator, count, text) => {
    const parts = count === 0 ? [] : text.split(separator);
    if (count > 0 && parts.length > count) {
      const remainder = parts.splice(count - 1);
      parts.push(remainder.join(separator));
    }
    return numbered(parts);
  }),
  regexMatch: fn('string string', (pattern, text) => {
    return attempt(() => findAll(pattern, text, 1).length > 0) ?? false;
  }),
  mustRegexMatch: fn('string string', (pattern, text) => findAll(pattern, text, 1).length > 0),
  regexFind: fn('string string', (pattern, text) => findAll(pattern, text, 1)[0] ?? ''),
  regexFindAll: fn('string string int', findAll),
  regexReplaceAll: fn('string string string', (pattern, text, to) =>
    replaceAll(pattern, text, (match) => expand(to, match)),
  ),
  regexReplaceAllLiteral: fn('string string string', (pattern, text, to) => replaceAll(pattern, text, () => to)),
  regexSplit: fn('string string int', regexSplit),
  regexQuoteMeta: fn('string', (text) => text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&')),
  base: fn('string', baseName),
  dir: fn('string', dirName),
  clean: fn('string', cleanPath),
  ext: fn('string', (path) => /\.[^./]*$/.exec(path)?.[0] ?? ''),
  isAbs: fn('string', (path) => path.startsWith('/')),
  urlParse: fn('string', urlParse),
  urlJoin: fn('map', urlJoin),
};
