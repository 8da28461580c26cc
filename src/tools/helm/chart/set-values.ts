// The syntax of --set and its variants: `a.b[0].c=1,d={x,y}`, with backslash escapes.

import { type Dict, fromJson, type Value } from '../../../base/lib/go-template/value.ts';
import { parseInt64 } from '../../../kubernetes/api/util/int64.ts';
import { asDict } from './values.ts';

const maxIndex = 65536;
const maxNesting = 30;

const leadingKey = /^(?:\\.|[^=,\\])*/s;
const indexOrName = /\[[^\]]*\]?|(?:\\.|[^.[\\])+/gs;
const leadingListOrScalar = /^\{(?<items>(?:\\.|[^}\\])*)\}|^(?:\\.|[^,\\])*/s;
const unescapedComma = /(?<!\\),/;
const leadingCommaOrLoneBackslash = /^(,|\\$)/;
const jsonStringOrPunctuation = /"(?:\\.|[^"\\])*"|[[\]{},]/g;

type Path = (string | number)[];
type SetFlag = 'set' | 'set-string' | 'set-json' | 'set-file' | 'set-literal';

const unescaped = (text: string) => text.replace(/\\(.)/gs, '$1');

function typed(text: string): Value {
  if (/^(true|false|null)$/i.test(text)) return JSON.parse(text.toLowerCase());
  const hasLeadingZero = /^0./.test(text);
  return hasLeadingZero ? text : (parseInt64(text) ?? text);
}

function parsePath(key: string): Path {
  const path = (key.match(indexOrName) ?? []).map((part) => {
    if (part[0] !== '[') return unescaped(part);
    if (!/^\[\d+\]$/.test(part)) throw new Error(`error parsing index: ${part} is not a non-negative integer`);
    const index = Number(part.slice(1, -1));
    if (index > maxIndex) throw new Error(`index of ${index} is greater than maximum supported index of ${maxIndex}`);
    return index;
  });
  if (typeof path[0] !== 'string') throw new Error(`key "${key}" has no name`);
  if (path.length > maxNesting)
    throw new Error(`value name nested level is greater than maximum supported nested level of ${maxNesting}`);
  return path;
}

function assign(target: Value, [key, ...rest]: Path, value: Value): Value {
  if (key === undefined) return value;
  if (typeof key === 'string') return asDict(target).set(key, assign(asDict(target).get(key), rest, value));
  const list = Array.isArray(target) ? target : [];
  while (list.length < key) list.push(null);
  list[key] = assign(list[key], rest, value);
  return list;
}

/** The text before the first comma that is outside all strings, arrays and objects. */
function leadingJson(text: string): string {
  let depth = 0;
  for (const match of text.matchAll(jsonStringOrPunctuation)) {
    const token = match[0];
    if (token === '[' || token === '{') depth++;
    else if (token === ']' || token === '}') depth--;
    else if (token === ',' && depth === 0) return text.slice(0, match.index);
  }
  return text;
}

/** Returns the value at the start of `text`, and its length there. */
function parseValue(text: string, flag: SetFlag): { value: Value; length: number } {
  if (flag === 'set-literal') return { value: text, length: text.length };
  if (flag === 'set-json') {
    const json = leadingJson(text);
    return { value: fromJson(JSON.parse(json || 'null')), length: json.length };
  }
  const scalar = (item: string) => (flag === 'set' ? typed(unescaped(item)) : unescaped(item));
  const match = leadingListOrScalar.exec(text)!;
  const items = match.groups?.items;
  if (text[0] === '{' && items === undefined) throw new Error("list must terminate with '}'");
  const value = items === undefined ? scalar(match[0]) : items.split(unescapedComma).map(scalar);
  return { value, length: match[0].length };
}

export async function setValues(
  values: Dict,
  flag: SetFlag,
  text: string,
  read: (file: string) => Promise<string>,
): Promise<void> {
  let rest = text;
  while (rest) {
    const [key] = leadingKey.exec(rest)!;
    const path = parsePath(key);
    const separator = rest[key.length];
    if (separator !== '=') {
      const hint = separator ? ' (cannot end with ,)' : '';
      throw new Error(`key "${path.at(-1)}" has no value${hint}`);
    }
    const { value, length } = parseValue(rest.slice(key.length + 1), flag);
    assign(values, path, flag === 'set-file' ? await read(String(value)) : value);
    rest = rest.slice(key.length + 1 + length).replace(leadingCommaOrLoneBackslash, '');
  }
}
