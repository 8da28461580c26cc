// The values of shell variables, and the subscripts of arrays.

import { ExpansionError } from '../command.ts';

/** A string, a possibly sparse indexed array, or an associative array. */
export type Value = string | string[] | Map<string, string>;

/** Another name for a variable, or for an array element: `declare -n`. */
export class Reference {
  readonly to: string;
  constructor(to: string) {
    this.to = to;
  }
  toString(): string {
    return this.to;
  }
}

export type ArrayEntries = [key: string | undefined, value: string][];

/** Splits "a[1]" into name and subscript. */
export function splitSubscript(text: string): [name: string, index: string | undefined] {
  const [, name = text, index] = /^(\w+)\[(.+)\]$/s.exec(text) ?? [];
  return [name, index];
}

const maxArrayLength = 2 ** 32 - 1;

/** A negative subscript counts from the end. */
export function indexIn(list: string[], name: string, key: string): number {
  const index = Number(key) + (Number(key) < 0 ? list.length : 0);
  if (index < 0 || index >= maxArrayLength) throw new ExpansionError(`${name}[${key}]: bad array subscript`);
  return index;
}

/** A new indexed array with a variable's elements. A scalar becomes element 0. */
export function copyAsArray(value: string | string[] | undefined): string[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? value.slice() : [value];
}
