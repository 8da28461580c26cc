// Validation of Job status updates (pkg/apis/batch/validation: ValidateJobUpdateStatus; pkg/registry/batch/job:
// getStatusValidationOptions).
//
// Invariants: terminal conditions are final; counts of terminated pods never decrease; a cross-field rule is enforced
// only when one of its fields changes, so an already invalid status does not block other updates.

import { duplicate, type FieldErrorList, invalid, omitValue, required } from '../../field-error.ts';
import type { Job, JobStatus } from '../../generated/types.ts';
import { nonNegative, semanticEqual, statusPath } from '../common.ts';
import { firstCommonIndex, indexesProblem } from './job-indexes.ts';

const conditionsPath = statusPath.child('conditions');

/** A Job status with accessors for its conditions. */
class StatusView {
  readonly status: JobStatus;
  readonly complete: boolean;
  readonly failed: boolean;
  readonly failureTarget: boolean;
  readonly successCriteriaMet: boolean;

  constructor({ status = {} }: Job) {
    this.status = status;
    this.complete = this.isTrue('Complete');
    this.failed = this.isTrue('Failed');
    this.failureTarget = this.isTrue('FailureTarget');
    this.successCriteriaMet = this.isTrue('SuccessCriteriaMet');
  }
  get finished(): boolean {
    return this.complete || this.failed;
  }
  isTrue(type: string): boolean {
    return this.status.conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false;
  }
}

export function validateJobStatus(job: Job, old: Job): FieldErrorList {
  const errors: FieldErrorList = [];
  const now = new StatusView(job);
  const before = new StatusView(old);
  validateCounts(errors, now.status);
  validateEnd(errors, now, before);
  validateFinished(errors, now, before);
  validateIndexes(errors, job, now.status, before.status);
  validateReady(errors, now, before);
  validateSuccess(errors, job, now);
  validateTransition(errors, job, now, before);
  return errors;
}

function validateCounts(errors: FieldErrorList, status: JobStatus): void {
  for (const name of ['active', 'succeeded', 'failed', 'ready', 'terminating'] as const)
    if ((status[name] ?? 0) < 0) nonNegative(errors, statusPath.child(name), status[name]);
  if (!status.uncountedTerminatedPods) return;
  const seen = new Set<string>();
  for (const list of ['succeeded', 'failed'] as const)
    for (const [i, uid] of (status.uncountedTerminatedPods[list] ?? []).entries()) {
      const at = statusPath.child('uncountedTerminatedPods', list).index(i);
      if (uid === '') errors.push(invalid(at, uid, 'must not be empty'));
      else if (seen.has(uid)) errors.push(duplicate(at, uid));
      seen.add(uid);
    }
}

const rejectConditions = (errors: FieldErrorList, why: string) =>
  errors.push(invalid(conditionsPath, omitValue, `cannot set ${why}`));

/** Validates terminal conditions and the completion time. */
function validateEnd(errors: FieldErrorList, now: StatusView, before: StatusView): void {
  const { startTime, completionTime } = now.status;
  const completeChanged = now.complete !== before.complete;
  const failedChanged = now.failed !== before.failed;
  const failureTargetChanged = now.failureTarget !== before.failureTarget;
  const completionTimeChanged = completionTime !== before.status.completionTime;
  const startTimeChanged = startTime !== before.status.startTime;
  const at = statusPath.child('completionTime');
  if ((completeChanged || failedChanged) && now.complete && now.failed)
    rejectConditions(errors, 'Complete=True and Failed=true conditions');
  if ((completeChanged || failureTargetChanged) && now.complete && now.failureTarget)
    rejectConditions(errors, 'Complete=True and FailureTarget=true conditions');
  if (completeChanged || completionTimeChanged) {
    if (completionTime !== undefined && !now.complete)
      errors.push(invalid(at, completionTime, 'cannot set completionTime when there is no Complete=True condition'));
    if (completionTime === undefined && now.complete)
      errors.push(required(at, 'completionTime is required for Complete jobs'));
  }
  if ((startTimeChanged || completionTimeChanged) && startTime !== undefined && completionTime !== undefined)
    if (Date.parse(completionTime) < Date.parse(startTime))
      errors.push(invalid(at, completionTime, 'completionTime cannot be set before startTime'));
  if ((failedChanged || failureTargetChanged) && now.failed && !now.failureTarget)
    rejectConditions(errors, 'Failed=True condition without the FailureTarget=true condition');
  const successCriteriaChanged = now.successCriteriaMet !== before.successCriteriaMet;
  if ((completeChanged || successCriteriaChanged) && now.complete && !now.successCriteriaMet)
    rejectConditions(errors, 'Complete=True condition without the SuccessCriteriaMet=true condition');
}

function validateFinished(errors: FieldErrorList, now: StatusView, before: StatusView): void {
  if (!now.finished) return;
  const changed = now.finished !== before.finished;
  const { active = 0, startTime, uncountedTerminatedPods: uncounted } = now.status;
  if ((changed || active !== (before.status.active ?? 0)) && active > 0)
    errors.push(invalid(statusPath.child('active'), active, 'active>0 is invalid for finished job'));
  if ((changed || startTime !== before.status.startTime) && startTime === undefined)
    errors.push(required(statusPath.child('startTime'), 'startTime is required for finished job'));
  const { failed = [], succeeded = [] } = uncounted ?? {};
  const mustCheckUncounted = changed || !semanticEqual(uncounted, before.status.uncountedTerminatedPods);
  if (mustCheckUncounted && failed.length + succeeded.length > 0)
    errors.push(
      invalid(
        statusPath.child('uncountedTerminatedPods'),
        { Succeeded: uncounted?.succeeded ?? null, Failed: uncounted?.failed ?? null },
        'uncountedTerminatedPods needs to be empty for finished job',
      ),
    );
}

function validateIndexes(errors: FieldErrorList, { spec }: Job, status: JobStatus, before: JobStatus): void {
  const { completedIndexes: completed = '', failedIndexes: failed } = status;
  const completedChanged = completed !== (before.completedIndexes ?? '');
  const failedChanged = failed !== before.failedIndexes;
  const { completions, backoffLimitPerIndex, completionMode } = spec;
  const completedAt = statusPath.child('completedIndexes');
  const failedAt = statusPath.child('failedIndexes');
  if (completedChanged && completions !== undefined) {
    const problem = indexesProblem(completed, completions);
    if (problem) errors.push(invalid(completedAt, completed, `error parsing completedIndexes: ${problem}`));
  }
  if (failedChanged && completions !== undefined && backoffLimitPerIndex !== undefined && failed !== undefined) {
    const problem = indexesProblem(failed, completions);
    if (problem) errors.push(invalid(failedAt, failed, `error parsing failedIndexes: ${problem}`));
  }
  if (completedChanged && completed !== '' && completionMode !== 'Indexed')
    errors.push(
      invalid(completedAt, completed, 'cannot set non-empty completedIndexes when non-indexed completion mode'),
    );
  if (failedChanged && backoffLimitPerIndex === undefined && failed !== undefined)
    errors.push(invalid(failedAt, failed, 'cannot set non-null failedIndexes when backoffLimitPerIndex is null'));
  if ((failedChanged || completedChanged) && completions !== undefined && failed !== undefined) {
    const common = firstCommonIndex(completed, failed, completions);
    if (common !== undefined)
      errors.push(invalid(failedAt, failed, `failedIndexes and completedIndexes overlap at index: ${common}`));
  }
}

function validateReady(errors: FieldErrorList, now: StatusView, before: StatusView): void {
  const { terminating = 0, ready, active = 0 } = now.status;
  const old = before.status;
  const changed = now.finished !== before.finished || terminating !== (old.terminating ?? 0);
  if (changed && now.finished && terminating > 0)
    errors.push(invalid(statusPath.child('terminating'), terminating, 'terminating>0 is invalid for finished job'));
  if ((ready !== old.ready || active !== (old.active ?? 0)) && ready !== undefined && ready > active)
    errors.push(invalid(statusPath.child('ready'), ready, 'cannot set more ready pods than active'));
}

function validateSuccess(errors: FieldErrorList, { spec }: Job, now: StatusView): void {
  if (now.successCriteriaMet && now.failed)
    rejectConditions(errors, 'SuccessCriteriaMet=True and Failed=true conditions');
  if (now.successCriteriaMet && now.failureTarget)
    rejectConditions(errors, 'SuccessCriteriaMet=True and FailureTarget=true conditions');
  if (spec.successPolicy && !now.successCriteriaMet && now.complete)
    rejectConditions(errors, 'Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True');
}

function validateTransition(errors: FieldErrorList, { spec }: Job, now: StatusView, before: StatusView): void {
  for (const type of ['Failed', 'Complete', 'FailureTarget'])
    if (before.isTrue(type) && !now.isTrue(type))
      errors.push(invalid(conditionsPath, omitValue, `cannot disable the terminal ${type}=True condition`));
  const checkNotDecreased = (name: 'failed' | 'succeeded') => {
    const value = now.status[name] ?? 0;
    if (value < (before.status[name] ?? 0))
      errors.push(invalid(statusPath.child(name), value, `cannot decrease the ${name} counter`));
  };
  checkNotDecreased('failed');
  // An elastic Job may be scaled down.
  if (spec.completionMode !== 'Indexed' || spec.completions !== spec.parallelism) checkNotDecreased('succeeded');
  const { startTime, completionTime } = now.status;
  const ended = before.status.completionTime;
  if (completionTime !== undefined && ended !== undefined && completionTime !== ended)
    errors.push(invalid(statusPath.child('completionTime'), completionTime, 'completionTime cannot be mutated'));
  const started = before.status.startTime;
  // A resumed Job gets a new start time.
  const resumed = before.isTrue('Suspended') && !now.isTrue('Suspended');
  if (started !== undefined && startTime !== started && !spec.suspend && !resumed)
    errors.push(required(statusPath.child('startTime'), 'startTime cannot be removed for unsuspended job'));
  if (before.successCriteriaMet && !now.successCriteriaMet)
    errors.push(invalid(conditionsPath, omitValue, 'cannot disable the SuccessCriteriaMet=True condition'));
  if (before.complete && !before.successCriteriaMet && now.successCriteriaMet)
    rejectConditions(errors, 'SuccessCriteriaMet=True for Job already has Complete=true conditions');
}
