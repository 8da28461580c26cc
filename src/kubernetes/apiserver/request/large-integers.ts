// Objects hold integers as doubles in every component, so one above 2^53 is rounded when it is parsed. A client may have
// rounded it already, so every such value gets a warning, whatever the encoding of the request.

import { formatJsonPath } from '../../api/serializer/json-text.ts';
import { clampToInt64, isInt64 } from '../../api/util/int64.ts';

/** Runs on every write, so it allocates nothing. */
function hasLargeInteger(value: unknown): boolean {
  // Upstream also parses a number beyond int64 as a float, so that needs no warning.
  if (typeof value === 'number') return Math.abs(value) >= 2 ** 53 && isInt64(value);
  if (typeof value !== 'object') return false;
  if (Array.isArray(value)) return value.some(hasLargeInteger);
  for (const key in value) if (key !== 'fieldsV1' && hasLargeInteger(value[key as keyof object])) return true;
  return false;
}

/** Warns of each integer above 2^53, and returns the value with all of them in int64's range. Does not mutate it. */
export function checkLargeIntegers<T>(value: T, warnings: Set<string>, path: (string | number)[] = []): T {
  if (!hasLargeInteger(value)) return value;
  if (typeof value === 'number') {
    // The bounds in a CRD's schema are floats upstream.
    if (path.includes('openAPIV3Schema') && /^(max|min)imum$/.test(String(path.at(-1)))) return value;
    const stored = clampToInt64(value);
    warnings.add(
      `${formatJsonPath(path)}: stored as ${stored}, because integers above 2^53 are rounded. A real cluster keeps all 64 bits.`,
    );
    return stored as T;
  }
  const check = (item: unknown, key: string | number) => checkLargeIntegers(item, warnings, [...path, key]);
  if (Array.isArray(value)) return value.map(check) as T;
  return Object.fromEntries(Object.entries(value as object).map(([key, item]) => [key, check(item, key)])) as T;
}
