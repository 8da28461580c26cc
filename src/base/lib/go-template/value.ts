// Go's values as templates see them. A bigint is an integer and a number is a float64. `null` is a nil interface, whose
// fields cannot be read; `undefined` is "no value", whose fields are also "no value".

import { base64OfBytes } from '../encoding/base64.ts';
import { concat, toBytes } from '../encoding/bytes.ts';
import { attempt } from '../errors.ts';
import type { Functions } from './function.ts';

export type Value = undefined | null | boolean | bigint | number | string | Uint8Array | Value[] | Dict | Struct;
export type Dict = Map<string, Value>;
type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

export const dict = (fields: Record<string, Value>): Dict => new Map(Object.entries(fields));
export const isNil = (value: Value) => value === null || value === undefined;
export const sortedEntries = <T>(map: Map<string, T>) => [...map].sort(([a], [b]) => (a < b ? -1 : 1));

export class Struct {
  readonly type: string;
  readonly fields: Dict;
  /** The result of its String method, if it has one. */
  readonly text: string | undefined;
  constructor(type: string, fields: Record<string, Value>, text?: string) {
    this.type = type;
    this.fields = dict(fields);
    this.text = text;
  }
}

export const methodsOf = new WeakMap<object, Functions>();

export function withMethods<T extends object>(value: T, methods: Functions): T {
  methodsOf.set(value, methods);
  return value;
}

export function kindOf(value: Value) {
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'bigint') return 'int64';
  if (typeof value === 'number') return 'float64';
  if (isNil(value)) return 'invalid';
  if (value instanceof Map) return 'map';
  return value instanceof Struct ? 'struct' : 'slice';
}

export function typeOf(value: Value): string {
  if (value instanceof Struct) return value.type;
  if (value instanceof Map) return 'map[string]interface {}';
  if (value instanceof Uint8Array) return '[]uint8';
  if (Array.isArray(value)) return '[]interface {}';
  return isNil(value) ? '<nil>' : kindOf(value);
}

export function isTrue(value: Value): boolean {
  if (value instanceof Map) return value.size > 0;
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length > 0;
  return Boolean(value);
}

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const firstLowSurrogate = 0xdc00;
const loneSurrogates = /([\udc80-\udcff]+)/u;

/** A Go string can hold any bytes. If they are not UTF-8, those above 127 become lone surrogates. */
export function stringOf(bytes: Uint8Array): string {
  return (
    attempt(() => strictDecoder.decode(bytes)) ??
    Array.from(bytes, (byte) => String.fromCharCode(byte < 128 ? byte : firstLowSurrogate + byte)).join('')
  );
}

export function bytesOf(text: string): Uint8Array {
  const chunks = text.split(loneSurrogates).map((part, i) => {
    const isRawBytes = i % 2 === 1;
    return isRawBytes ? Uint8Array.from(part, (char) => char.charCodeAt(0)) : toBytes(part);
  });
  return concat(chunks);
}

/** Sizes count one per list item or map entry, and one per 16 characters. */
export function sizeOf(value: Value): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length / 16;
  if (Array.isArray(value)) return value.length;
  return value instanceof Map ? value.size : 0;
}

export function checkSize(size: number): void {
  if (size > 1_000_000) throw new Error('value exceeds the limit of 16 MB or 1,000,000 items');
}

/** Bounds a recursive traversal: a list that contains another twice, 40 levels deep, is cheap to build. */
export function traversal(): (visited: Value) => void {
  let size = 0;
  return (visited) => {
    size += sizeOf(visited);
    checkSize(size);
  };
}

export function deepCopy<T extends Value>(value: T, visit = traversal()): T {
  visit(value);
  if (!Array.isArray(value) && !(value instanceof Map)) return value;
  const copy = Array.isArray(value)
    ? value.map((item) => deepCopy(item, visit))
    : new Map(Array.from(value as Dict, ([key, item]) => [key, deepCopy(item, visit)]));
  const methods = methodsOf.get(value);
  return (methods ? withMethods(copy, methods) : copy) as T;
}

/** Go decodes every number as a float64. Kubernetes' decoder preserves `integers`. */
export function fromJson(json: unknown, integers = false): Value {
  if (integers && Number.isInteger(json)) return BigInt(json as number);
  if (typeof json !== 'object' || json === null) return json as Value;
  if (Array.isArray(json)) return json.map((item) => fromJson(item, integers));
  const entries = json instanceof Map ? [...json] : Object.entries(json);
  return new Map(entries.map(([key, item]) => [String(key), fromJson(item, integers)]));
}

/** With `exact`, an integer that a number cannot hold stays a bigint, which JSON.stringify refuses. */
export function jsonOf(value: Value, { exact = false, visit = traversal() } = {}): Json {
  visit(value);
  if (typeof value === 'bigint') {
    return exact && !Number.isSafeInteger(Number(value)) ? (value as unknown as Json) : Number(value);
  }
  if (typeof value !== 'object' || value === null) return value ?? null;
  if (value instanceof Uint8Array) return base64OfBytes(value);
  if (value instanceof Struct) {
    return value.fields.size > 0 ? jsonOf(value.fields, { exact, visit }) : (value.text ?? {});
  }
  if (Array.isArray(value)) return value.map((item) => jsonOf(item, { exact, visit }));
  return Object.fromEntries(sortedEntries(value).map(([key, item]) => [key, jsonOf(item, { exact, visit })]));
}
