// The predefined functions of text/template.

import { show, sprint, sprintf } from './format.ts';
import { type Functions, fn } from './function.ts';
import { bytesOf, isNil, isTrue, stringOf, typeOf, type Value } from './value.ts';

function checkComparable(a: Value, b: Value): void {
  if (typeof a !== typeof b) throw new Error(`incompatible types for comparison: ${typeOf(a)} and ${typeOf(b)}`);
}

function equal(a: Value, b: Value): boolean {
  if (isNil(a) || isNil(b)) return isNil(a) && isNil(b);
  checkComparable(a, b);
  if (a instanceof Map || Array.isArray(a)) throw new Error(`non-comparable type ${show(b)}: ${typeOf(b)}`);
  return a === b;
}

const isOrdered = (value: Value) => ['string', 'number', 'bigint'].includes(typeof value);

function less(a: Value, b: Value): boolean {
  if (!isOrdered(a) || !isOrdered(b)) throw new Error('invalid type for comparison');
  checkComparable(a, b);
  return a! < b!;
}

function sequence(value: Value, operation: string): Value[] | Uint8Array {
  if (typeof value === 'string') return bytesOf(value);
  if (Array.isArray(value) || value instanceof Uint8Array) return value;
  if (isNil(value)) throw new Error(`${operation} of nil pointer`);
  throw new Error(`${operation} of type ${typeOf(value)}`);
}

function index(value: Value, key: Value): Value {
  if (value instanceof Map) {
    if (typeof key !== 'string') throw new Error(`value has type ${typeOf(key)}; should be string`);
    return value.get(key);
  }
  if (isNil(value)) throw new Error('index of untyped nil');
  const items = sequence(value, 'index');
  if (typeof key !== 'bigint') throw new Error(`cannot index slice/array with type ${typeOf(key)}`);
  if (key < 0 || key >= items.length) throw new Error(`index out of range: ${key}`);
  return Array.isArray(items) ? items[Number(key)] : BigInt(items[Number(key)]!);
}

const entities: Record<string, string> = { '<': '&lt;', '>': '&gt;', '&': '&amp;', '"': '&#34;', "'": '&#39;' };
const hex = (char: string) => char.charCodeAt(0).toString(16).toUpperCase();

export const builtins: Functions = {
  and: fn('any ...any', (...args) => args.reduce((a, b) => (isTrue(a) ? b : a))),
  or: fn('any ...any', (...args) => args.reduce((a, b) => (isTrue(a) ? a : b))),
  not: fn('any', (value) => !isTrue(value)),
  eq: fn('any any ...any', (first, ...rest) => rest.some((each) => equal(first, each))),
  ne: fn('any any', (a, b) => !equal(a, b)),
  lt: fn('any any', less),
  le: fn('any any', (a, b) => less(a, b) || a === b),
  gt: fn('any any', (a, b) => !less(a, b) && a !== b),
  ge: fn('any any', (a, b) => !less(a, b)),
  len: fn('any', (value) => BigInt(value instanceof Map ? value.size : sequence(value, 'len').length)),
  index: fn('any ...any', (value, ...keys) => keys.reduce(index, value)),
  slice: fn('any ...int', (value, ...bounds) => {
    const items = sequence(value, 'slice');
    const [from = 0, to = items.length] = bounds;
    if (from < 0 || from > to || to > items.length) throw new Error('slice index out of bounds');
    return typeof value === 'string' ? stringOf(bytesOf(value).slice(from, to)) : items.slice(from, to);
  }),
  print: fn('...any', sprint),
  println: fn('...any', (...args) => `${args.map(show).join(' ')}\n`),
  printf: fn('string ...any', sprintf),
  html: fn('...any', (...args) => sprint(...args).replace(/[<>&"']/g, (char) => entities[char]!)),
  js: fn('...any', (...args) =>
    sprint(...args)
      .replace(/[\\'"]/g, '\\$&')
      .replace(/[<>&=\p{Cc}]/gu, (char) => `\\u${hex(char).padStart(4, '0')}`),
  ),
  urlquery: fn('...any', (...args) =>
    encodeURIComponent(sprint(...args))
      .replace(/[!'()*]/g, (char) => `%${hex(char)}`)
      .replaceAll('%20', '+'),
  ),
};
