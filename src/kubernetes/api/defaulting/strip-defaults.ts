// Strips the fields that the API server would default.
// Invariant: defaulting the result restores the original object.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { findKind } from '../resources.ts';
import { setDefaults } from './index.ts';

/** Fields for which empty equals absent. In others it is significant, as in `emptyDir: {}`. */
const omitIfEmpty = new Set(['metadata', 'resources']);
const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;

/** User-defined content, which may be large and has no defaults. */
const opaqueFields = new Set(['openAPIV3Schema', 'data', 'binaryData', 'annotations']);

/** A deep copy that shares the opaque fields with `value`. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, opaqueFields.has(name) ? each : copyOf(each)]),
  );
}

function stripEmpty(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [name, each] of Object.entries(value)) {
    if (opaqueFields.has(name)) continue;
    if (omitIfEmpty.has(name) && isEmpty(each)) delete (value as Record<string, unknown>)[name];
    else stripEmpty(each);
  }
}

/** Removes, in place, every field that has its default value. */
export function stripDefaults(object: { apiVersion: string; kind: string }): void {
  const type = findKind(object.apiVersion, object.kind)?.type;
  // The defaults of custom resources are unknown here.
  if (type === undefined) return;
  stripEmpty(object);
  const withDefaults = (): unknown => {
    const copy = copyOf(object) as object;
    try {
      setDefaults(type, copy);
    } catch {
      return undefined;
    }
    return copy;
  };
  const fullyDefaulted = withDefaults();
  if (fullyDefaulted === undefined) return;
  const strip = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      for (const each of value) strip(each);
      return;
    }
    const fields = value as Record<string, unknown>;
    // Sorting removes the deprecated alias serviceAccount instead of serviceAccountName.
    for (const name of Object.keys(fields).sort()) {
      const original = fields[name];
      delete fields[name];
      if (deepEqual(withDefaults(), fullyDefaulted)) continue;
      fields[name] = original;
      if (!opaqueFields.has(name)) strip(original);
    }
  };
  strip(object);
}
