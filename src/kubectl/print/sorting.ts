// --sort-by: sorts by a JSONPath. Numbers, quantities and timestamps compare by value, and missing fields come first.

import { compareQuantity, tryParseQuantity } from '../../api/quantity.ts';
import { CliError } from '../../command/errors.ts';
import type { Json } from '../../env/env.ts';
import type { KubeObject } from '../object.ts';
import { asJson } from '../object.ts';
import { findPath } from './jsonpath.ts';

/** Null, as in an unset timestamp, counts as missing. */
function compare(a: Json = null, b: Json = null): number {
  if (a === null || b === null) return a === b ? 0 : a === null ? -1 : 1;
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'string' && typeof b === 'string') {
    if (/^[\d.]+[a-zA-Z]{0,2}$/.test(a) && /^[\d.]+[a-zA-Z]{0,2}$/.test(b)) {
      const x = tryParseQuantity(a);
      const y = tryParseQuantity(b);
      if (x && y) return compareQuantity(x, y);
    }
    return a < b ? -1 : a > b ? 1 : 0;
  }
  const x = JSON.stringify(a);
  const y = JSON.stringify(b);
  return x < y ? -1 : x > y ? 1 : 0;
}

export const noField = (path: string): string =>
  `couldn't find any field with path ${JSON.stringify(`{.${path.replace(/^\{?\.?|\}$/g, '')}}`)} in the list of objects`;

/** `items` in the order of the field at `path`. Throws when no object has it, unless `warn` is given. */
export function sortByPath<T>(
  items: T[],
  path: string,
  objectOf: (item: T) => KubeObject,
  warn?: (message: string) => void,
): T[] {
  const keyed = items.map((item) => ({ item, key: findPath(path, asJson(objectOf(item)))[0] }));
  if (items.length > 0 && keyed.every(({ key }) => key === undefined)) {
    if (!warn) throw new CliError(noField(path));
    warn(noField(path));
  }
  return keyed.sort((a, b) => compare(a.key, b.key)).map(({ item }) => item);
}
