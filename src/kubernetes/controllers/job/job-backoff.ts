// Backoff for replacing a Job's failed pods. Upstream: pkg/controller/job backoff_utils.go.
// Held in memory, as upstream does: a failed pod still counts after its deletion, and a success resets the backoff.

import { elapsedSince, type Instant } from '../../../base/lib/async/date-steps.ts';
import type { Job, Pod } from '../../api/generated/types.ts';
import { backoffMs, failureCounts, finishedAt, hasTrackingFinalizer, isFailed } from './job-pods.ts';

export class JobBackoff {
  /** Job UID -> pod UID -> failure time. */
  readonly #failures = new Map<string, Map<string, number>>();

  note(job: Job, pods: readonly Pod[]): void {
    const uid = job.metadata.uid ?? '';
    const failures = this.#failures.get(uid) ?? new Map<string, number>();
    let lastSuccess = 0;
    for (const pod of pods) {
      const id = pod.metadata.uid ?? '';
      if (failures.has(id)) continue;
      if (pod.status?.phase === 'Succeeded') {
        lastSuccess = Math.max(lastSuccess, finishedAt(pod));
        continue;
      }
      const hasFailed = isFailed(job, pod) && (hasTrackingFinalizer(pod) || pod.status?.phase === 'Failed');
      if (hasFailed && failureCounts(job, pod)) failures.set(id, finishedAt(pod));
    }
    for (const [id, at] of failures) if (at <= lastSuccess) failures.delete(id);
    if (failures.size > 0) this.#failures.set(uid, failures);
    else this.#failures.delete(uid);
  }

  /** The ms until new pods may be created. */
  remaining(job: Job, now: Instant): number {
    const failures = this.#failures.get(job.metadata.uid ?? '');
    if (!failures) return 0;
    const lastFailure = Math.max(...failures.values());
    return backoffMs(failures.size) - elapsedSince(lastFailure, now);
  }

  forget(job: Job): void {
    this.#failures.delete(job.metadata.uid ?? '');
  }
}
