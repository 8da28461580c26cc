// Adds newly finished pods to the counts in a Job's status. Upstream: pkg/controller/job syncJobCtx.

import type { Job, Pod } from '../../api/generated/types.ts';
import { isPodActive } from '../shared/pods.ts';
import { earlierFailures, hasLimitPerIndex, indexOf, isIndexed, parseIndexes, validIndex } from './job-indexes.ts';
import { failureAction, failureCounts, finishedAt, hasTrackingFinalizer, isFailed } from './job-pods.ts';

export interface Survey {
  pods: readonly Pod[];
  active: readonly Pod[];
  succeeded: number;
  failed: number;
  /** Indexed Jobs only. */
  succeededIndexes: ReadonlySet<number>;
  /** With backoffLimitPerIndex: the indexes that will not be retried. */
  failedIndexes: ReadonlySet<number> | undefined;
  /** With backoffLimitPerIndex: each retried index's last failed pod, kept until a successor inherits its count. */
  awaiting: ReadonlyMap<number, Pod>;
}

export function surveyOf(job: Job, pods: readonly Pod[]): Survey {
  const { succeeded = 0, failed = 0, uncountedTerminatedPods: uncounted = {} } = job.status ?? {};
  const recorded = new Set([...(uncounted.succeeded ?? []), ...(uncounted.failed ?? [])]);
  const fresh = pods.filter(
    (pod) =>
      hasTrackingFinalizer(pod) &&
      !recorded.has(pod.metadata.uid ?? '') &&
      (!isIndexed(job) || validIndex(job, pod) !== undefined),
  );
  const newlySucceeded = fresh.filter((pod) => pod.status?.phase === 'Succeeded');
  const newlyFailed = fresh.filter((pod) => isFailed(job, pod) && failureCounts(job, pod));
  const succeededIndexes = isIndexed(job)
    ? parseIndexes(job.status?.completedIndexes, job.spec?.completions)
    : new Set<number>();
  if (isIndexed(job)) for (const pod of newlySucceeded) succeededIndexes.add(indexOf(pod) as number);
  const active = pods.filter(isPodActive);
  const failedIndexes = hasLimitPerIndex(job) ? failedIndexesOf(job, pods) : undefined;
  return {
    pods,
    active,
    succeeded: isIndexed(job)
      ? succeededIndexes.size
      : succeeded + (uncounted.succeeded?.length ?? 0) + newlySucceeded.length,
    failed: failed + (uncounted.failed?.length ?? 0) + newlyFailed.length,
    succeededIndexes,
    failedIndexes,
    awaiting: failedIndexes ? awaitingReplacement(job, pods, active, succeededIndexes, failedIndexes) : new Map(),
  };
}

function failedIndexesOf(job: Job, pods: readonly Pod[]): Set<number> {
  const out = parseIndexes(job.status?.failedIndexes, job.spec?.completions);
  const limit = job.spec?.backoffLimitPerIndex ?? 0;
  for (const pod of pods) {
    const index = validIndex(job, pod);
    if (index === undefined || !hasTrackingFinalizer(pod) || !isFailed(job, pod)) continue;
    const { action } = failureAction(job, pod);
    if (action === 'FailIndex' || (action !== 'Ignore' && earlierFailures(pod).counted >= limit)) out.add(index);
  }
  return out;
}

function awaitingReplacement(
  job: Job,
  pods: readonly Pod[],
  active: readonly Pod[],
  succeeded: ReadonlySet<number>,
  failed: ReadonlySet<number>,
): Map<number, Pod> {
  const running = new Set(active.map(indexOf));
  const out = new Map<number, Pod>();
  const failures = (pod: Pod) => earlierFailures(pod).counted + earlierFailures(pod).ignored;
  for (const pod of pods) {
    const index = validIndex(job, pod);
    if (index === undefined || !hasTrackingFinalizer(pod) || !isFailed(job, pod)) continue;
    if (running.has(index) || succeeded.has(index) || failed.has(index)) continue;
    const last = out.get(index);
    if (!last || (failures(last) <= failures(pod) && finishedAt(last) <= finishedAt(pod))) out.set(index, pod);
  }
  return out;
}
