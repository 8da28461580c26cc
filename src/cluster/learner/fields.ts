// Readers for the fields of a record that may come from anyone's file.

import { isObject } from '../../base/lib/is-object.ts';

export const fieldsOf = (value: unknown): Record<string, unknown> => (isObject(value) ? value : {});
export const isCount = (value: unknown): value is number => Number.isFinite(value) && (value as number) >= 0;
export const count = (value: unknown): number => (isCount(value) ? Math.floor(value) : 0);
export const textSet = (value: unknown): string[] =>
  Array.isArray(value) ? [...new Set(value.filter((each) => typeof each === 'string'))] : [];

/** The entries of an untrusted map that `read` accepts. */
export function readMap<T>(map: unknown, read: (value: unknown) => T | undefined): Record<string, T> {
  const entries = Object.entries(fieldsOf(map)).map(([key, value]) => [key, read(value)] as const);
  return Object.fromEntries(entries.flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])));
}
