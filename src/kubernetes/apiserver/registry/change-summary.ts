// Summarizes a write for the trace, as in ["replicas=3"]. Never includes the values of a Secret.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { KubeObject } from '../object.ts';

const maxChanges = 3;
const maxValueLength = 32;
const bookkeepingFields = new Set([
  'managedFields',
  'resourceVersion',
  'generation',
  'observedGeneration',
  'deletionGracePeriodSeconds',
  'fullyLabeledReplicas',
  'terminatingReplicas',
]);
const bookkeepingAnnotation = /\/(last-applied-configuration|desired-replicas|max-replicas|last-change-trigger-time)$/;

const isBookkeeping = (name: string) =>
  bookkeepingFields.has(name) || name.endsWith('Time') || bookkeepingAnnotation.test(name);

/** Ends with "…" if there are more changes. Of a pod's status, only the phase and readiness count. */
export function summarizeChange(before: KubeObject, after: KubeObject): string[] {
  const { kind } = after;
  if (kind === 'Event') return [];
  const changes: string[] = [];
  const compare = (name: string, old: unknown, value: unknown): void => {
    if (changes.length > maxChanges || old === value || isBookkeeping(name) || deepEqual(old, value)) return;
    if (value === undefined && isObject(old) && Object.keys(old).length > 0) {
      compare(name, old, {});
    } else if (value === undefined) {
      changes.push(`${name} removed`);
    } else if (name === 'conditions' && Array.isArray(value)) {
      compare(name, statusByType(old), statusByType(value));
    } else if (Array.isArray(value)) {
      if (!Array.isArray(old) || old.length !== value.length) changes.push(`${name}: ${value.length}`);
      else for (const [i, item] of value.entries()) compare(name, old[i], item);
    } else if (isObject(value)) {
      const fields = isObject(old) ? old : {};
      for (const key in value) compare(key, fields[key], value[key]);
      for (const key in fields) {
        if (!(key in value)) compare(key, fields[key], undefined);
      }
    } else {
      const text = String(value);
      const omitsValue = kind === 'Secret' || name === 'deletionTimestamp' || text.length > maxValueLength;
      changes.push(omitsValue ? `${name} set` : `${name}=${text}`);
    }
  };
  const comparable = ({ metadata, status, ...rest }: KubeObject) => {
    if (!isObject(status)) return { ...rest, metadata };
    const { Ready } = statusByType(status['conditions']);
    if (kind === 'Pod') return { ...rest, status: { phase: status['phase'], Ready }, metadata };
    return { ...rest, status: { Ready, ...status }, metadata };
  };
  compare('', comparable(before), comparable(after));
  const shown = new Set(changes.slice(0, maxChanges));
  if (changes.length > maxChanges) shown.add('…');
  return [...shown];
}

function statusByType(conditions: unknown): Record<string, unknown> {
  if (!Array.isArray(conditions)) return {};
  const entries = conditions.filter(isObject).map(({ type, status }) => [typeof type === 'string' ? type : '', status]);
  return Object.fromEntries(entries);
}
