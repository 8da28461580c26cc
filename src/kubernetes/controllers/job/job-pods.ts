// Classifies a Job's pods: failure, finish time and pod failure policy action. Upstream: pkg/controller/job
// job_controller.go, backoff_utils.go, pod_failure_policy.go.

import type { Job, Pod } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';

export const trackingFinalizer = 'batch.kubernetes.io/job-tracking';
const initialBackoffMs = 10_000;
const maxBackoffMs = 10 * 60_000;

export function hasTrackingFinalizer(pod: Pod): boolean {
  return pod.metadata.finalizers?.includes(trackingFinalizer) ?? false;
}

/** Whether terminating pods are replaced, and counted as failed, only after reaching a terminal phase. */
export const replacesFailedOnly = ({ spec }: Job): boolean =>
  spec?.podReplacementPolicy === 'Failed' || spec?.podFailurePolicy !== undefined;

/** Whether the pod is Failed or, unless `replacesFailedOnly`, terminating without having succeeded. */
export function isFailed(job: Job, pod: Pod): boolean {
  if (pod.status?.phase === 'Failed') return true;
  return pod.metadata.deletionTimestamp !== undefined && pod.status?.phase !== 'Succeeded' && !replacesFailedOnly(job);
}

/** When the last container exited (cluster ms) or, for a terminating pod that still runs, when deletion began. */
export function finishedAt({ metadata, status }: Pod): number {
  let latest: number | undefined;
  for (const { state } of status?.containerStatuses ?? []) {
    const at = parseTime(state?.terminated?.finishedAt ?? '');
    if (at !== undefined && (latest === undefined || at > latest)) latest = at;
  }
  if (latest !== undefined) return latest;
  const deletion = parseTime(metadata.deletionTimestamp ?? '');
  if (deletion !== undefined) return deletion - (metadata.deletionGracePeriodSeconds ?? 0) * 1000;
  return parseTime(metadata.creationTimestamp ?? '') ?? 0;
}

/** The backoff after consecutive failures: 10 s, 20 s, 40 s, ... up to 10 minutes. */
export function backoffMs(failures: number): number {
  return failures === 0 ? 0 : Math.min(maxBackoffMs, initialBackoffMs * 2 ** (failures - 1));
}

export type FailureAction = 'FailJob' | 'FailIndex' | 'Ignore' | 'Count';

/** The pod failure policy's action for a failed pod (Count if no rule matches), and the message for FailJob. */
export function failureAction(job: Job, pod: Pod): { action: FailureAction; message: string } {
  const rules = job.spec?.podFailurePolicy?.rules ?? [];
  for (const [i, { action, onExitCodes, onPodConditions = [] }] of rules.entries()) {
    const podKey = `${pod.metadata.namespace}/${pod.metadata.name}`;
    const matched = (text: string) => ({
      action: action as FailureAction,
      message: `${text} matching ${action} rule at index ${i}`,
    });
    if (onExitCodes) {
      const { containerName, operator, values } = onExitCodes;
      const statuses = [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])];
      for (const { name, state } of statuses) {
        const code = state?.terminated?.exitCode ?? 0;
        if (code === 0 || (containerName && containerName !== name)) continue;
        const matches = operator === 'In' ? values.includes(code) : !values.includes(code);
        if (matches) return matched(`Container ${name} for pod ${podKey} failed with exit code ${code}`);
      }
    }
    for (const { type, status = 'True' } of onPodConditions)
      if (pod.status?.conditions?.some((condition) => condition.type === type && condition.status === status))
        return matched(`Pod ${podKey} has condition ${type}`);
  }
  return { action: 'Count', message: '' };
}

export const failureCounts = (job: Job, pod: Pod): boolean => failureAction(job, pod).action !== 'Ignore';
