// Sprig's functions for lists, dictionaries, defaults and reflection.

import { builtins } from '../../../base/lib/go-template/builtins.ts';
import { convertArgument, type Functions, fn } from '../../../base/lib/go-template/function.ts';
import {
  type Dict,
  deepCopy,
  isNil,
  isTrue,
  kindOf,
  sortedEntries,
  traversal,
  typeOf,
  type Value,
} from '../../../base/lib/go-template/value.ts';
import { toInteger } from './numbers.ts';
import { toText } from './strings.ts';

function deepEqual(a: Value, b: Value, visit = traversal()): boolean {
  if ((a ?? null) === (b ?? null)) return true;
  visit(a);
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => deepEqual(item, b[i], visit));
  if (!(a instanceof Map && b instanceof Map) || a.size !== b.size) return false;
  return [...a].every(([key, item]) => b.has(key) && deepEqual(item, b.get(key), visit));
}

const includes = (list: Value[], value: Value, visit = traversal()) =>
  list.some((item) => deepEqual(item, value, visit));

function uniq(list: Value[]): Value[] {
  const visit = traversal();
  const objects: Value[] = [];
  const unique: Value[] = [];
  for (const item of new Set(list)) {
    if (typeof item === 'object') {
      if (includes(objects, item, visit)) continue;
      objects.push(item);
    }
    unique.push(item);
  }
  return unique;
}

/** Changes `target`, and shares nested maps with `source`. Empty values such as false count as unset. */
function merge(target: Dict, source: Dict, overwrite: boolean, visit = traversal()): Dict {
  if (target === source) return target;
  visit(source);
  for (const [key, value] of source) {
    const before = target.get(key);
    if (before instanceof Map && value instanceof Map) merge(before, value, overwrite, visit);
    else if (overwrite || (!isTrue(before) && !isNil(value))) target.set(key, value);
  }
  return target;
}

/** The arguments are the keys to follow, then a fallback, then the dictionary. */
function dig(...args: Value[]): Value {
  const keys = args.slice(0, -2);
  const fallback = args.at(-2);
  let value = args.at(-1);
  for (const key of keys) {
    if (!(value instanceof Map))
      throw new Error(`interface conversion: interface {} is ${typeOf(value)}, not map[string]interface {}`);
    if (!value.has(toText(key))) return fallback;
    value = value.get(toText(key));
  }
  return value;
}

function chunk(size: number, list: Value[]): Value[][] {
  if (size < 1) throw new Error('chunk size must be positive');
  return Array.from({ length: Math.ceil(list.length / size) }, (_, i) => list.slice(i * size, (i + 1) * size));
}

/** There is one integer type, which matches both "int" and "int64". */
const isNamed = (name: string, actual: string) => (name === 'int' ? 'int64' : name) === actual;

export const collectionFunctions: Functions = {
  default: fn('any ...any', (fallback, value) => (isTrue(value) ? value : fallback)),
  empty: fn('any', (value) => !isTrue(value)),
  coalesce: fn('...any', (...args) => args.find(isTrue)),
  all: fn('...any', (...args) => args.every(isTrue)),
  any: fn('...any', (...args) => args.some(isTrue)),
  ternary: fn('any any bool', (yes, no, condition) => (condition ? yes : no)),
  kindOf: fn('any', kindOf),
  typeOf: fn('any', typeOf),
  kindIs: fn('string any', (kind, value) => isNamed(kind, kindOf(value))),
  typeIs: fn('string any', (type, value) => isNamed(type, typeOf(value))),
  typeIsLike: fn('string any', (type, value) => isNamed(type, typeOf(value)) || `*${type}` === typeOf(value)),
  deepEqual: fn('any any', deepEqual),
  deepCopy: fn('any', (value) => deepCopy(value)),

  list: fn('...any', (...items) => items),
  first: fn('list', (list) => list[0]),
  last: fn('list', (list) => list.at(-1)),
  rest: fn('list', (list) => list.slice(1)),
  initial: fn('list', (list) => list.slice(0, -1)),
  append: fn('list any', (list, item) => [...list, item]),
  prepend: fn('list any', (list, item) => [item, ...list]),
  concat: fn('...list', (...lists) => lists.flat()),
  reverse: fn('list', (list) => list.toReversed()),
  uniq: fn('list', uniq),
  compact: fn('list', (list) => list.filter(isTrue)),
  without: fn('list ...any', (list, ...omitted) => list.filter((item) => !includes(omitted, item))),
  has: fn('any any', (item, list) => includes(convertArgument(list ?? [], 'list') as Value[], item)),
  chunk: fn('int list', chunk),
  slice: fn('list ...any', (list, ...bounds) =>
    list.length > 0 ? builtins['slice']!.call(list, ...bounds.map(toInteger).map(Number)) : undefined,
  ),

  dict: fn(
    '...any',
    (...args) => new Map(chunk(2, args).map((pair) => [toText(pair[0]), pair.length > 1 ? pair[1] : ''])),
  ),
  get: fn('map string', (map, key) => (map.has(key) ? map.get(key) : '')),
  set: fn('map string any', (map, key, value) => map.set(key, value)),
  unset: fn('map string', (map, key) => {
    map.delete(key);
    return map;
  }),
  hasKey: fn('map string', (map, key) => map.has(key)),
  keys: fn('...map', (...maps) => maps.flatMap((map) => [...map.keys()].sort())),
  values: fn('map', (map) => sortedEntries(map).map(([, value]) => value)),
  pluck: fn('string ...map', (key, ...maps) => maps.filter((map) => map.has(key)).map((map) => map.get(key))),
  pick: fn('map ...string', (map, ...keys) => new Map([...map].filter(([key]) => keys.includes(key)))),
  omit: fn('map ...string', (map, ...keys) => new Map([...map].filter(([key]) => !keys.includes(key)))),
  dig: fn('any any any ...any', dig),
  merge: fn('map ...map', (...maps) => maps.reduce((target, source) => merge(target, source, false))),
  mergeOverwrite: fn('map ...map', (...maps) => maps.reduce((target, source) => merge(target, source, true))),
};
