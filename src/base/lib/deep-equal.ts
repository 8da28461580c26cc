import { isObject } from './is-object.ts';

/** Equality of JSON values. Key order is ignored, and an undefined member counts as absent. */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    return a.every((item, i) => deepEqual(item, b[i]));
  }
  if (!isObject(a) || !isObject(b)) return false;

  for (const key in a) {
    const other = Object.hasOwn(b, key) ? b[key] : undefined;
    if (!deepEqual(a[key], other)) return false;
  }
  for (const key in b) {
    if (b[key] !== undefined && !Object.hasOwn(a, key)) return false;
  }
  return true;
}
