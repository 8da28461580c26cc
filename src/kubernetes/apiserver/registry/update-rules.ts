// Decides what an update amounts to: which fields it keeps, and whether it is a new generation, a no-op or a deletion.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { ManagedFieldsEntry } from '../../api/generated/types.ts';
import type { KubeObject } from '../object.ts';

export function copyField(object: KubeObject, old: KubeObject, field: string): void {
  if (old[field] === undefined) delete object[field];
  else object[field] = old[field];
}

/** Whether anything but metadata and status differs. */
export function desiredChanged(object: KubeObject, old: KubeObject): boolean {
  for (const field of new Set([...Object.keys(object), ...Object.keys(old)])) {
    if (field !== 'metadata' && field !== 'status' && !deepEqual(object[field], old[field])) return true;
  }
  return false;
}

/** Whether a write would change only the timestamps in managedFields, which upstream treats as a no-op. */
export function equalIgnoringTimestamps(object: KubeObject, old: KubeObject): boolean {
  const owners = object.metadata.managedFields ?? [];
  const oldOwners = old.metadata.managedFields ?? [];
  return (
    equalIgnoring('metadata', object, old) &&
    equalIgnoring('managedFields', object.metadata, old.metadata) &&
    owners.length === oldOwners.length &&
    owners.every((owner, i) => equalIgnoring('time', owner, oldOwners[i] as ManagedFieldsEntry))
  );
}

function equalIgnoring<T extends object>(field: keyof T, a: T, b: T): boolean {
  for (const key in a) {
    if (key !== field && !deepEqual(a[key], b[key])) return false;
  }
  for (const key in b) {
    if (key !== field && a[key] === undefined && b[key] !== undefined) return false;
  }
  return true;
}

export function shouldDeleteDuringUpdate({ metadata, spec }: KubeObject): boolean {
  return (
    metadata.deletionTimestamp !== undefined &&
    (metadata.deletionGracePeriodSeconds ?? 0) === 0 &&
    (metadata.finalizers ?? []).length === 0 &&
    ((spec as { finalizers?: unknown[] } | undefined)?.finalizers ?? []).length === 0
  );
}
