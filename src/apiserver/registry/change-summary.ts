// Summarizes a write for the trace, as in ["replicas=3"]. Never includes the values of a Secret.

import { deepEqual } from '../../lib/deep-equal.ts';
import { isObject } from '../../lib/is-object.ts';
import type { KubeObject } from '../object.ts';

const maxChanges = 3;
const maxValueLength = 32;
const bookkeeping =
  /^(managedFields|resourceVersion|generation|observedGeneration|deletionGracePeriodSeconds|fullyLabeledReplicas|terminatingReplicas)$|Time$|\/(last-applied-configuration|desired-replicas|max-replicas|last-change-trigger-time)$/;

/** Ends with "…" if there are more changes. Of a pod's status, only the phase and readiness count. */
export function summarizeChange(before: KubeObject, after: KubeObject): string[] {
  const { kind } = after;
  if (kind === 'Event') return [];
  const changes: string[] = [];
  const compare = (name: string, old: unknown, value: unknown): void => {
    if (changes.length > maxChanges || old === value || bookkeeping.test(name) || deepEqual(old, value)) return;
    if (value === undefined && isObject(old) && Object.keys(old).length > 0) compare(name, old, {});
    else if (value === undefined) changes.push(`${name} removed`);
    else if (name === 'conditions' && Array.isArray(value)) compare(name, byType(old), byType(value));
    else if (Array.isArray(value)) {
      if (!Array.isArray(old) || old.length !== value.length) changes.push(`${name}: ${value.length}`);
      else for (const [i, item] of value.entries()) compare(name, old[i], item);
    } else if (isObject(value)) {
      const fields = isObject(old) ? old : {};
      for (const key in value) compare(key, fields[key], value[key]);
      for (const key in fields) if (!(key in value)) compare(key, fields[key], undefined);
    } else {
      const text = String(value);
      const omitsValue = kind === 'Secret' || name === 'deletionTimestamp' || text.length > maxValueLength;
      changes.push(omitsValue ? `${name} set` : `${name}=${text}`);
    }
  };
  const comparable = ({ metadata, status, ...rest }: KubeObject) => {
    if (!isObject(status)) return { ...rest, metadata };
    const { Ready } = byType(status['conditions']);
    return { ...rest, status: kind === 'Pod' ? { phase: status['phase'], Ready } : { Ready, ...status }, metadata };
  };
  compare('', comparable(before), comparable(after));
  return [...new Set(changes.fill('…', maxChanges))];
}

const byType = (conditions: unknown): Record<string, unknown> =>
  Object.fromEntries(
    (Array.isArray(conditions) ? conditions : [])
      .filter(isObject)
      .map(({ type, status }) => [typeof type === 'string' ? type : '', status]),
  );
