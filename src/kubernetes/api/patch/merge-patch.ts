// JSON Merge Patch (RFC 7386).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { setOwn } from '../serializer/decode.ts';
import { cloneJson } from './json-patch.ts';

/** Applies a merge patch: null deletes, objects merge and other values replace. Mutates neither argument. */
export function applyMergePatch(document: unknown, patch: unknown): unknown {
  // Beyond the RFC, upstream also drops null fields of objects within a list, unless the list replaces an object.
  if (Array.isArray(patch) && !isObject(document)) return patch.map((item) => applyMergePatch(undefined, item));
  if (!isObject(patch)) return cloneJson(patch);
  const out: Record<string, unknown> = {};
  if (isObject(document)) for (const key of Object.keys(document)) setOwn(out, key, document[key]);
  for (const key of Object.keys(patch)) {
    const value = patch[key];
    if (value === null) delete out[key];
    else setOwn(out, key, applyMergePatch(Object.hasOwn(out, key) ? out[key] : undefined, value));
  }
  return out;
}

/** The smallest merge patch that turns `from` into `to`. */
export function createMergePatch(from: unknown, to: unknown): unknown {
  if (!isObject(from) || !isObject(to)) return cloneJson(to);
  const out: Record<string, unknown> = {};
  for (const key of Object.keys(from)) if (!Object.hasOwn(to, key)) setOwn(out, key, null);
  for (const key of Object.keys(to)) {
    if (!Object.hasOwn(from, key)) setOwn(out, key, cloneJson(to[key]));
    else if (!deepEqual(from[key], to[key])) setOwn(out, key, createMergePatch(from[key], to[key]));
  }
  return out;
}
