// Completion indexes in Job status and pod annotations. Upstream: pkg/controller/job indexed_job_utils.go.

import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import type { Job, Pod } from '../../api/generated/types.ts';

export const indexAnnotation = 'batch.kubernetes.io/job-completion-index';
const failureCountAnnotation = 'batch.kubernetes.io/job-index-failure-count';
const ignoredCountAnnotation = 'batch.kubernetes.io/job-index-ignored-failure-count';
const indexRange = /^(?<first>[0-9]+)(?:-(?<last>[0-9]+))?$/;

export const isIndexed = (job: Job): boolean => job.spec?.completionMode === 'Indexed';
export const hasLimitPerIndex = (job: Job): boolean => job.spec?.backoffLimitPerIndex !== undefined;

export function indexOf(pod: Pod): number | undefined {
  const text = pod.metadata.annotations?.[indexAnnotation] ?? '';
  return /^[0-9]+$/.test(text) ? Number(text) : undefined;
}

/** The pod's completion index, if it is in range. */
export function validIndex(job: Job, pod: Pod): number | undefined {
  const index = indexOf(pod);
  return index !== undefined && index < (job.spec?.completions ?? 0) ? index : undefined;
}

/** Parses "1,3-5,7" into the indexes below `completions`, skipping malformed parts. */
export function parseIndexes(text: string | undefined, completions = Number.POSITIVE_INFINITY): Set<number> {
  const out = new Set<number>();
  for (const part of (text ?? '').split(',')) {
    const range = indexRange.exec(part)?.groups;
    if (!range) continue;
    const first = Number(range['first']);
    const last = Math.min(Number(range['last'] ?? first), completions - 1);
    for (let index = first; index <= last; index++) out.add(index);
  }
  return out;
}

/** Formats indexes as "1,3-5,7". A range needs at least three consecutive indexes. */
export function formatIndexes(indexes: Iterable<number>): string {
  const sorted = [...indexes].sort((a, b) => a - b);
  const parts: string[] = [];
  let i = 0;
  while (i < sorted.length) {
    let end = i;
    while (sorted[end + 1] === (sorted[end] as number) + 1) end++;
    const separator = end === i + 1 ? ',' : '-';
    parts.push(end === i ? `${sorted[i]}` : `${sorted[i]}${separator}${sorted[end]}`);
    i = end + 1;
  }
  return parts.join(',');
}

/** The counted and policy-ignored failures of this pod's index before the pod was created. */
export function earlierFailures(pod: Pod): { counted: number; ignored: number } {
  const read = (name: string) => {
    const text = pod.metadata.annotations?.[name] ?? '';
    return /^[0-9]{1,10}$/.test(text) && Number(text) <= maxInt32 ? Number(text) : 0;
  };
  return { counted: read(failureCountAnnotation), ignored: read(ignoredCountAnnotation) };
}

/** The failure count annotations for the successor of `replaced`, which is undefined for an index's first pod. */
export function failureAnnotations(replaced: Pod | undefined, counts: (pod: Pod) => boolean): Record<string, string> {
  if (!replaced) return { [failureCountAnnotation]: '0' };
  let { counted, ignored } = earlierFailures(replaced);
  if (counts(replaced)) counted++;
  else ignored++;
  return {
    [failureCountAnnotation]: String(counted),
    ...(ignored > 0 ? { [ignoredCountAnnotation]: String(ignored) } : {}),
  };
}
