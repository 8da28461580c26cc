// Turns the differences between two versions of an object into evidence.

import { type FieldChange, fieldChanges } from '../../base/lib/field-changes.ts';
import { type KubeObject, keyOf } from '../cluster-reader.ts';
import type { ChangeObservation } from '../observation.ts';

const maxChangesPerObject = 5;

function asText(value: unknown): string | undefined {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

const settingsPath = /(?:^|\.)(?:env(?:\[[^\]]+\])?|data|labels|annotations)$/;

/** Splits settings that were added or removed together, so that each path names one. A probe or a volume stays whole. */
function byEntry(change: FieldChange): FieldChange[] {
  const { path, before, after } = change;
  if (before !== undefined && after !== undefined) return [change];
  const value = before ?? after;
  if (typeof value !== 'object' || value === null) return [change];
  const hasSettings = settingsPath.test(path) || JSON.stringify(value).includes('"env":');
  if (!hasSettings) return [change];
  const empty = Array.isArray(value) ? [] : {};
  const entries = fieldChanges(before ?? empty, after ?? empty, path);
  const isSplit = entries.length > 0 && entries.every((each) => each.path !== path);
  return isSplit ? entries.flatMap(byEntry).filter((each) => !each.path.endsWith('].name')) : [change];
}

export function toObservations(object: KubeObject, changes: FieldChange[], time?: number): ChangeObservation[] {
  const key = keyOf(object);
  const entries = changes.flatMap(byEntry);
  return entries.slice(0, maxChangesPerObject).map(({ path, before, after }) => ({
    type: 'change',
    object: key,
    path: path.replace(/\]\.value$/, ']'),
    time,
    ...(key.kind !== 'Secret' && { before: asText(before), after: asText(after) }),
  }));
}
