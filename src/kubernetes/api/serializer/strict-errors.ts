// Orders strict decoding errors as Go's decoder does (sigs.k8s.io/json, DisallowUnknownFields and
// DisallowDuplicateFields).
//
// Invariant: errors are unique, and none refers to a child of an unknown field.

import { isObject } from '../../../base/lib/is-object.ts';
import { quote } from '../status.ts';
import { formatJsonPath } from './json-text.ts';

const fieldErrorPattern = /^(?<problem>unknown|duplicate) field (?<field>".*")$/;

/** Sorts `errors` by their fields' order in `value`. Errors without a field come first. */
export function inTextOrder(value: unknown, errors: readonly string[]): string[] {
  if (errors.length < 2) return [...errors];
  const unknown = new Set<string>();
  const duplicate = new Set<string>();
  const out: string[] = [];
  for (const error of new Set(errors)) {
    const { problem, field } = fieldErrorPattern.exec(error)?.groups ?? {};
    if (field === undefined) out.push(error);
    else if (problem === 'unknown') unknown.add(field);
    else duplicate.add(field);
  }
  const path: (string | number)[] = [];
  const walk = (at: unknown): void => {
    if (!isObject(at) && !Array.isArray(at)) return;
    for (const key of Object.keys(at)) {
      path.push(Array.isArray(at) ? Number(key) : key);
      const field = quote(formatJsonPath(path));
      if (unknown.has(field)) out.push(`unknown field ${field}`);
      else {
        walk((at as Record<string, unknown>)[key]);
        // A duplicate follows the errors inside the first occurrence.
        if (duplicate.has(field)) out.push(`duplicate field ${field}`);
      }
      path.pop();
    }
  };
  walk(value);
  return out;
}
