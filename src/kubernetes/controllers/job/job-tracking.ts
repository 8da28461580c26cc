// Counts finished pods exactly once. Upstream: pkg/controller/job trackJobStatusAndRemoveFinalizers (KEP-2307).
// A finalizer keeps each pod until it is counted. A finished pod's UID is first written to
// status.uncountedTerminatedPods, then its finalizer is removed; once that is observed (or the pod is gone), the UID
// moves into the counter. Any step can be repeated or interrupted without double counting.
// Invariant: a pod counted as failed on deletion is not also counted as succeeded if it later exits with 0.

import type { Job, JobStatus, Pod } from '../../api/generated/types.ts';
import { formatIndexes, isIndexed, parseIndexes, validIndex } from './job-indexes.ts';
import { failureCounts, hasTrackingFinalizer, isFailed } from './job-pods.ts';
import type { Survey } from './job-survey.ts';
import type { Verdict } from './job-verdict.ts';

// Keeps the uids in the status below 20 KB, and big Jobs from starving small ones.
const maxUncounted = 500;

export interface Tracking {
  /** The status with updated counters. */
  status: JobStatus;
  /** Pods whose finalizer may be removed once that status is written. */
  release: Pod[];
  /** Every finished pod has been counted. */
  settled: boolean;
}

export function track(job: Job, survey: Survey, verdict: Verdict | undefined): Tracking {
  const old = job.status ?? {};
  const tracked = survey.pods.filter(hasTrackingFinalizer);
  const pending = new Set(tracked.map((pod) => pod.metadata.uid));
  const { succeeded: oldSucceeded = [], failed: oldFailed = [] } = old.uncountedTerminatedPods ?? {};
  const succeeded = oldSucceeded.filter((uid) => pending.has(uid));
  const failed = oldFailed.filter((uid) => pending.has(uid));
  const completed = parseIndexes(old.completedIndexes, job.spec?.completions);
  const release: Pod[] = [];
  for (const pod of tracked) {
    if (succeeded.length + failed.length >= maxUncounted) break;
    const uid = pod.metadata.uid ?? '';
    const index = validIndex(job, pod);
    const hasFailed = isFailed(job, pod);
    const hasSucceeded = pod.status?.phase === 'Succeeded';
    const awaitsReplacement = index !== undefined && survey.awaiting.get(index) === pod;
    const isJobEnding = Boolean(job.metadata.deletionTimestamp || verdict);
    const isPodDone = hasSucceeded || (hasFailed && !awaitsReplacement);
    if (!isJobEnding && !isPodDone) continue;
    release.push(pod);
    if (failed.includes(uid)) continue;
    if (hasSucceeded) {
      if (!isIndexed(job)) {
        if (!succeeded.includes(uid)) succeeded.push(uid);
      } else if (index !== undefined) completed.add(index);
    } else if (hasFailed || verdict?.type === 'FailureTarget') {
      // When a Job fails, its running pods count as failed.
      if ((!isIndexed(job) || index !== undefined) && failureCounts(job, pod)) failed.push(uid);
    }
  }
  const countReleased = (uids: readonly string[]) => uids.filter((uid) => !pending.has(uid)).length;
  const status: JobStatus = {
    ...old,
    succeeded: isIndexed(job) ? completed.size : (old.succeeded ?? 0) + countReleased(oldSucceeded),
    failed: (old.failed ?? 0) + countReleased(oldFailed),
    uncountedTerminatedPods: {
      ...(succeeded.length > 0 ? { succeeded } : {}),
      ...(failed.length > 0 ? { failed } : {}),
    },
    ...(completed.size > 0 ? { completedIndexes: formatIndexes(completed) } : {}),
    ...(survey.failedIndexes ? { failedIndexes: formatIndexes(survey.failedIndexes) } : {}),
  };
  return { status, release, settled: release.length === 0 && succeeded.length + failed.length === 0 };
}
