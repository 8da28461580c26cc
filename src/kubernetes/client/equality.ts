// Comparing API values as upstream's Semantic.DeepEqual does: absent, null and empty lists are the same; the order of
// keys does not matter.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { crc32 } from '../../base/lib/encoding/checksum.ts';
import { isObject } from '../../base/lib/is-object.ts';

const isEmpty = (value: unknown) =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

/** JSON text with sorted keys, without null, undefined and empty lists: equal texts mean semantically equal values. */
export function canonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  const members = Object.entries(value)
    .filter(([, member]) => !isEmpty(member))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, member]) => `${JSON.stringify(key)}:${canonicalJson(member)}`);
  return `{${members.join(',')}}`;
}

export function semanticEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isEmpty(a) || isEmpty(b)) return isEmpty(a) && isEmpty(b);
  if (typeof a !== 'object' || typeof b !== 'object' || Array.isArray(a) !== Array.isArray(b)) return false;
  if (Array.isArray(a) && a.length !== (b as unknown[]).length) return false;
  const left = a as Record<string, unknown>;
  const right = b as Record<string, unknown>;
  const member = (of: Record<string, unknown>, key: string) => (Object.hasOwn(of, key) ? of[key] : undefined);
  return (
    Object.keys(left).every((key) => semanticEqual(left[key], member(right, key))) &&
    Object.keys(right).every((key) => Object.hasOwn(left, key) || isEmpty(right[key]))
  );
}

/** Whether `actual` has everything that `desired` sets. The server adds defaults and omits zero values. */
export function containsFields(actual: unknown, desired: unknown): boolean {
  if (desired === undefined || desired === null) return true;
  if (Array.isArray(desired)) {
    const items = Array.isArray(actual) ? actual : [];
    return items.length === desired.length && desired.every((item, i) => containsFields(items[i], item));
  }
  if (isObject(desired))
    return Object.entries(desired).every(([key, value]) =>
      containsFields(isObject(actual) ? actual[key] : undefined, value),
    );
  return actual === desired || (actual === undefined && !desired);
}

/** A short hash that is the same for semantically equal values. */
export const hashOf = (value: unknown): string => crc32(toBytes(canonicalJson(value))).toString(16);

/** For comparing a computed status with a stored one, from which the API server has omitted zero counts. */
export const withoutZeros = (status: object = {}): object =>
  Object.fromEntries(Object.entries(status).filter(([, value]) => value !== 0));
