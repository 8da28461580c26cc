// Tells the values that the user wrote from those that the API server filled in.

import { isObject } from '../../../base/lib/is-object.ts';
import { objectKey } from '../input/workloads.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import type { Cause } from './cause.ts';

/** `path` has only dots. A key may have some too, as in spec.hard.requests.cpu. */
function hasPath(value: unknown, path: string): boolean {
  const entries = isObject(value) || Array.isArray(value) ? Object.entries(value) : [];
  return entries.some(
    ([key, child]) => path === key || (path.startsWith(`${key}.`) && hasPath(child, path.slice(key.length + 1))),
  );
}

/** A cluster's objects have their defaults, so only files show what was written. */
export function markDefault(cause: Cause, { source, objects }: Pick<Scenario, 'source' | 'objects'>): Cause {
  const { value, ...unset } = cause;
  if (source !== 'files' || value === undefined || cause.field === undefined) return cause;
  const manifest = objects.find((each) => objectKey(each) === keyOf(cause.object));
  const path = cause.field.replaceAll('[', '.').replaceAll(']', '');
  return !manifest || hasPath(manifest, path) ? cause : { ...unset, defaultValue: value };
}
