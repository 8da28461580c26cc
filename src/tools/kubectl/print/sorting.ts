// --sort-by: sorts by a JSONPath. Numbers, quantities and timestamps compare by value, and missing fields come first.

import type { Json } from '../../../base/env/env.ts';
import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { compareQuantity, tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { KubeObject } from '../object.ts';
import { asJson } from '../object.ts';
import { findPath } from './jsonpath.ts';

const quantityLike = /^[\d.]+[a-zA-Z]{0,2}$/;
const bracesAndLeadingDot = /^\{?\.?|\}$/g;

/** Null, as in an unset timestamp, counts as missing. */
function compare(a: Json = null, b: Json = null): number {
  if (a === null) return b === null ? 0 : -1;
  if (b === null) return 1;
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'string' && typeof b === 'string') {
    if (quantityLike.test(a) && quantityLike.test(b)) {
      const x = tryParseQuantity(a);
      const y = tryParseQuantity(b);
      if (x && y) return compareQuantity(x, y);
    }
    return compareStrings(a, b);
  }
  return compareStrings(JSON.stringify(a), JSON.stringify(b));
}

export function noField(path: string): string {
  const expression = `{.${path.replace(bracesAndLeadingDot, '')}}`;
  return `couldn't find any field with path ${JSON.stringify(expression)} in the list of objects`;
}

export const someHasField = (objects: KubeObject[], path: string): boolean =>
  objects.some((object) => findPath(path, asJson(object))[0] !== undefined);

/** `items` in the order of the field at `path`. */
export function sortByPath<T>(items: T[], path: string, objectOf: (item: T) => KubeObject): T[] {
  const keyed = items.map((item) => ({ item, key: findPath(path, asJson(objectOf(item)))[0] }));
  return keyed.sort((a, b) => compare(a.key, b.key)).map(({ item }) => item);
}
