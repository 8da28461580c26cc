// Decides a Job's outcome from its limits, deadline, pod failure policy and success policy. Upstream: syncJob in
// pkg/controller/job, success_policy.go.
// Invariant: the outcome is final. It is first written as FailureTarget or SuccessCriteriaMet; Failed or Complete
// follows once every pod has terminated and been counted.

import type { Instant } from '../../../base/lib/async/date-steps.ts';
import { elapsedWithoutSlowStart } from '../../api/emulation.ts';
import type { Job, Pod } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { findCondition } from '../../client/conditions.ts';
import { parseIndexes } from './job-indexes.ts';
import { failureAction, isFailed } from './job-pods.ts';
import type { Survey } from './job-survey.ts';

export interface Verdict {
  type: 'FailureTarget' | 'SuccessCriteriaMet';
  reason: string;
  message: string;
}

const defaultBackoffLimit = 6;

const failure = (reason: string, message: string): Verdict => ({ type: 'FailureTarget', reason, message });

export const completed: Verdict = {
  type: 'SuccessCriteriaMet',
  reason: 'CompletionsReached',
  message: 'Reached expected number of succeeded pods',
};

/** The recorded or newly reached outcome. The caller decides on `completed`, once no active pods remain. */
export function verdictOf(job: Job, survey: Survey, now: Instant): Verdict | undefined {
  for (const type of ['SuccessCriteriaMet', 'FailureTarget'] as const) {
    const { status, reason = '', message = '' } = findCondition(job.status?.conditions, type) ?? {};
    if (status === 'True') return { type, reason, message };
  }
  return failureOf(job, survey, now) ?? successByPolicy(job, survey);
}

function failureOf(job: Job, survey: Survey, now: Instant): Verdict | undefined {
  const { pods, failed, failedIndexes, succeededIndexes } = survey;
  for (const pod of pods) {
    if (!isFailed(job, pod)) continue;
    const { action, message } = failureAction(job, pod);
    if (action === 'FailJob') return failure('PodFailurePolicy', message);
  }
  const { backoffLimit = defaultBackoffLimit, completions = 0, maxFailedIndexes } = job.spec ?? {};
  if (failed > backoffLimit || restartedTooOften(job, pods))
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
  if ((untilDeadline(job, pods, now) ?? Number.POSITIVE_INFINITY) <= 0)
    return failure('DeadlineExceeded', 'Job was active longer than specified deadline');
  if (!failedIndexes || failedIndexes.size === 0) return undefined;
  if (maxFailedIndexes !== undefined && failedIndexes.size > maxFailedIndexes)
    return failure('MaxFailedIndexesExceeded', 'Job has exceeded the specified maximal number of failed indexes');
  if (failedIndexes.size + succeededIndexes.size >= completions)
    return failure('FailedIndexes', 'Job has failed indexes');
  return undefined;
}

/** With restartPolicy OnFailure the restarts of containers are the retries. */
function restartedTooOften({ spec }: Job, pods: readonly Pod[]): boolean {
  if (spec?.template.spec?.restartPolicy !== 'OnFailure') return false;
  let restarts = 0;
  for (const { status } of pods) {
    if (status?.phase !== 'Running' && status?.phase !== 'Pending') continue;
    for (const { restartCount } of [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])])
      restarts += restartCount ?? 0;
  }
  const limit = spec.backoffLimit ?? defaultBackoffLimit;
  return limit === 0 ? restarts > 0 : restarts >= limit;
}

/** The ms left of activeDeadlineSeconds, given slow starts. Undefined if it is unset or the Job is not running. */
export function untilDeadline({ spec, status }: Job, pods: readonly Pod[], now: Instant): number | undefined {
  const startedAt = parseTime(status?.startTime ?? '');
  if (spec?.activeDeadlineSeconds === undefined || startedAt === undefined || spec.suspend) return undefined;
  return spec.activeDeadlineSeconds * 1000 - elapsedWithoutSlowStart(pods, startedAt, now);
}

function successByPolicy({ spec }: Job, { succeededIndexes }: Survey): Verdict | undefined {
  if (succeededIndexes.size === 0) return undefined;
  for (const [i, { succeededIndexes: wanted, succeededCount }] of (spec?.successPolicy?.rules ?? []).entries()) {
    const candidates = wanted === undefined ? succeededIndexes : parseIndexes(wanted, spec?.completions);
    const reached = [...candidates].filter((index) => succeededIndexes.has(index)).length;
    const required = succeededCount ?? (wanted === undefined ? Number.POSITIVE_INFINITY : candidates.size);
    if (reached > 0 && reached >= required)
      return { type: 'SuccessCriteriaMet', reason: 'SuccessPolicy', message: `Matched rules at index ${i}` };
  }
  return undefined;
}
