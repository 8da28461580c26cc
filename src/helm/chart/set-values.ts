// The syntax of --set and its variants: `a.b[0].c=1,d={x,y}`, with backslash escapes.

import { parseInt64 } from '../../api/util/int64.ts';
import { type Dict, fromJson, type Value } from '../../lib/go-template/value.ts';
import { asDict } from './values.ts';

const maxIndex = 65536;
const maxNesting = 30;

type Path = (string | number)[];
type SetFlag = 'set' | 'set-string' | 'set-json' | 'set-file' | 'set-literal';

const unescaped = (text: string) => text.replace(/\\(.)/gs, '$1');

function typed(text: string): Value {
  if (/^(true|false|null)$/i.test(text)) return JSON.parse(text.toLowerCase());
  return /^0./.test(text) ? text : (parseInt64(text) ?? text);
}

function parsePath(key: string): Path {
  const path = (key.match(/\[[^\]]*\]?|(?:\\.|[^.[\\])+/gs) ?? []).map((part) => {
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

/** Returns the value at the start of `text`, and its length there. */
function parseValue(text: string, flag: SetFlag): [Value, number] {
  if (flag === 'set-literal') return [text, text.length];
  if (flag === 'set-json') {
    let depth = 0;
    const comma = [...text.matchAll(/"(?:\\.|[^"\\])*"|[[\]{},]/g)].find(([token]) => {
      depth += Number('[{'.includes(token)) - Number(']}'.includes(token));
      return token === ',' && depth === 0;
    });
    const json = text.slice(0, comma?.index);
    return [fromJson(JSON.parse(json || 'null')), json.length];
  }
  const scalar = (item: string) => (flag === 'set' ? typed(unescaped(item)) : unescaped(item));
  const [all, items] = /^\{((?:\\.|[^}\\])*)\}|^(?:\\.|[^,\\])*/s.exec(text)!;
  if (text[0] === '{' && items === undefined) throw new Error("list must terminate with '}'");
  return [items === undefined ? scalar(all) : items.split(/(?<!\\),/).map(scalar), all.length];
}

export async function setValues(
  values: Dict,
  flag: SetFlag,
  text: string,
  read: (file: string) => Promise<string>,
): Promise<void> {
  for (let rest = text; rest; ) {
    const [key] = /^(?:\\.|[^=,\\])*/s.exec(rest)!;
    const path = parsePath(key);
    if (rest[key.length] !== '=')
      throw new Error(`key "${path.at(-1)}" has no value${rest[key.length] ? ' (cannot end with ,)' : ''}`);
    const [value, length] = parseValue(rest.slice(key.length + 1), flag);
    assign(values, path, flag === 'set-file' ? await read(String(value)) : value);
    rest = rest.slice(key.length + 1 + length).replace(/^(,|\\$)/, '');
  }
}
