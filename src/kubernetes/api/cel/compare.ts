// Equality and ordering of CEL values. Numbers compare across int, uint and double.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { JsonMap } from './json.ts';
import {
  AssociativeList,
  CelError,
  Duration,
  MapValue,
  noSuchOverload,
  OpaqueValue,
  Optional,
  Timestamp,
  TypeValue,
  Uint,
  type Value,
} from './values.ts';

function asNumber(value: Value): bigint | number | undefined {
  if (typeof value === 'bigint' || typeof value === 'number') return value;
  return value instanceof Uint ? value.value : undefined;
}

export function equalValues(a: Value, b: Value): boolean {
  const x = asNumber(a);
  const y = asNumber(b);
  // biome-ignore lint/suspicious/noDoubleEquals: a bigint and a number are equal by ==
  if (x !== undefined && y !== undefined) return x == y;
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) && Array.isArray(b)) return equalLists(a, b);
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    return a.length === b.length && a.every((byte, i) => byte === b[i]);
  }
  if (a instanceof Timestamp && b instanceof Timestamp) return a.nanos === b.nanos;
  if (a instanceof Duration && b instanceof Duration) return a.nanos === b.nanos;
  if (a instanceof TypeValue && b instanceof TypeValue) return a.name === b.name;
  if (a instanceof Optional && b instanceof Optional) {
    if (a.value === undefined || b.value === undefined) return a.value === b.value;
    return equalValues(a.value, b.value);
  }
  if (a instanceof OpaqueValue) return a.equals(b);
  if (a instanceof MapValue && b instanceof MapValue) {
    if (a.size !== b.size) return false;
    return a.keys().every((key) => {
      const left = a.get(key);
      const right = b.get(key);
      if (left !== undefined && right !== undefined) return equalValues(left, right);
      // Preserved unknown fields cannot be selected, but they count.
      return a instanceof JsonMap && b instanceof JsonMap && deepEqual(a.raw[String(key)], b.raw[String(key)]);
    });
  }
  return false;
}

function equalLists(a: readonly Value[], b: readonly Value[]): boolean {
  if (a.length !== b.length) return false;
  if (a instanceof AssociativeList) {
    const byIdentity = new Map(b.map((item) => [a.identity(item), item]));
    return a.every((item) => {
      const other = byIdentity.get(a.identity(item));
      return other !== undefined && equalValues(item, other);
    });
  }
  return a.every((item, i) => equalValues(item, b[i] as Value));
}

function compareNumbers(a: bigint | number, b: bigint | number): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Negative, zero or positive. Throws when the two are not comparable. */
export function compareValues(a: Value, b: Value): number {
  const x = asNumber(a);
  const y = asNumber(b);
  if (x !== undefined && y !== undefined) {
    if (Number.isNaN(x) || Number.isNaN(y)) throw new CelError('NaN values cannot be ordered');
    return compareNumbers(x, y);
  }
  if (typeof a === 'string' && typeof b === 'string') return compareText(a, b);
  if (typeof a === 'boolean' && typeof b === 'boolean') return Number(a) - Number(b);
  if (a instanceof Timestamp && b instanceof Timestamp) return compareNumbers(a.nanos, b.nanos);
  if (a instanceof Duration && b instanceof Duration) return compareNumbers(a.nanos, b.nanos);
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return (a[i] as number) - (b[i] as number);
    return a.length - b.length;
  }
  throw noSuchOverload();
}

// By code points, as Go orders strings.
function compareText(a: string, b: string): number {
  const x = [...a];
  const y = [...b];
  for (let i = 0; i < x.length && i < y.length; i++) {
    const difference = (x[i]?.codePointAt(0) as number) - (y[i]?.codePointAt(0) as number);
    if (difference !== 0) return difference;
  }
  return x.length - y.length;
}
