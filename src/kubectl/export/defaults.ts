// What an object says that it need not say: the API server fills it in again.
//
// Invariant: the API server makes the same object of what is left.

import { setDefaults } from '../../api/defaulting/index.ts';
import { findKind } from '../../api/resources.ts';
import { deepEqual } from '../../lib/deep-equal.ts';
import type { KubeObject } from '../object.ts';

/** Fields that say as much when they are empty as when they are not there; others choose something by being empty: `emptyDir: {}`. */
const meansNothing = new Set(['metadata', 'resources']);
const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;

/** What people named; it may be long, and no default is in it. */
const ownWords = new Set(['openAPIV3Schema', 'data', 'binaryData', 'annotations']);

/** A copy that has people's own words in common with `value`. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, ownWords.has(name) ? each : copyOf(each)]),
  );
}

function leaveOutEmpty(value: unknown): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [name, each] of Object.entries(value)) {
    if (ownWords.has(name)) continue;
    if (meansNothing.has(name) && isEmpty(each)) delete (value as Record<string, unknown>)[name];
    else leaveOutEmpty(each);
  }
}

/** Leaves out, in place, every field that is as it would be without being named. */
export function leaveOutDefaults(object: KubeObject): void {
  const type = findKind(object.apiVersion, object.kind)?.type;
  // of people's own kinds no defaults are known here
  if (type === undefined) return;
  leaveOutEmpty(object);
  const filledIn = (): unknown => {
    const copy = copyOf(object) as KubeObject;
    try {
      setDefaults(type, copy);
    } catch {
      return undefined;
    }
    return copy;
  };
  const whole = filledIn();
  if (whole === undefined) return;
  const thin = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return;
    if (Array.isArray(value)) {
      for (const each of value) thin(each);
      return;
    }
    const fields = value as Record<string, unknown>;
    // of two names for one thing the older one goes: serviceAccount, serviceAccountName
    for (const name of Object.keys(fields).sort()) {
      const kept = fields[name];
      delete fields[name];
      if (deepEqual(filledIn(), whole)) continue;
      fields[name] = kept;
      if (!ownWords.has(name)) thin(kept);
    }
  };
  thin(object);
}
