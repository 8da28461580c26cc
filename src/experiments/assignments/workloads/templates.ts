// Compares a pod, or a ReplicaSet's template, with the template that it was copied from.

import type { PodTemplateSpec } from '../../../kubernetes/api/generated/types.ts';

export interface Difference {
  field: string;
  /** Such as `spec.hostname "a" instead of "b"`. */
  text: string;
}

function firstDifference(actual: unknown, wanted: unknown, field: string): Difference | undefined {
  if (wanted === undefined || actual === wanted) return undefined;
  if (actual === undefined) return { field, text: `no ${field}` };
  if (!actual || !wanted || typeof wanted !== 'object')
    return { field, text: `${field} ${JSON.stringify(actual)} instead of ${JSON.stringify(wanted)}` };
  for (const [key, value] of Object.entries(wanted)) {
    const path = Array.isArray(wanted) ? `${field}[${key}]` : `${field}.${key}`;
    const found = firstDifference((actual as Record<string, unknown>)[key], value, path);
    if (found) return found;
  }
  return undefined;
}

/** The first field of the template that the copy lacks. It may have more, such as defaults or a hash label. */
export const differenceFrom = (template: PodTemplateSpec | undefined, copy: PodTemplateSpec | undefined) =>
  firstDifference(copy?.spec, template?.spec, 'spec') ??
  firstDifference(copy?.metadata?.labels, template?.metadata?.labels, 'metadata.labels') ??
  firstDifference(copy?.metadata?.annotations, template?.metadata?.annotations, 'metadata.annotations');
