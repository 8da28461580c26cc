// Pod status helpers. Upstream: pkg/api/v1/pod and pkg/controller/controller_utils.go.

import { elapsedSince, type Instant } from '../../../base/lib/async/date-steps.ts';
import type { Pod, PodCondition } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { parseTime } from '../../api/time.ts';

export function podCondition(pod: Pod, type: string): PodCondition | undefined {
  return pod.status?.conditions?.find((condition) => condition.type === type);
}

export const isPodReady: (pod: Pod) => boolean = isReady;

export function isPodTerminating(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp !== undefined;
}

/** Whether the pod counts as a replica: neither terminal nor being deleted. */
export function isPodActive(pod: Pod): boolean {
  return !isPodTerminal(pod) && pod.metadata.deletionTimestamp === undefined;
}

/** When the pod became ready (cluster ms), or undefined if it is not ready. */
export function readySince(pod: Pod): number | undefined {
  const condition = podCondition(pod, 'Ready');
  return condition?.status === 'True' ? parseTime(condition.lastTransitionTime ?? '') : undefined;
}

/** Ready for at least `minReadySeconds`. */
export function isPodAvailable(pod: Pod, minReadySeconds: number, now: Instant): boolean {
  if (!isPodReady(pod)) return false;
  if (minReadySeconds === 0) return true;
  const since = readySince(pod);
  return since !== undefined && elapsedSince(since, now) >= minReadySeconds * 1000;
}

/** Milliseconds until the next ready pod becomes available, or undefined if none is waiting. */
export function nextAvailability(pods: readonly Pod[], minReadySeconds: number, now: Instant): number | undefined {
  if (minReadySeconds === 0) return undefined;
  let next: number | undefined;
  for (const pod of pods) {
    const since = readySince(pod);
    if (since === undefined || isPodAvailable(pod, minReadySeconds, now)) continue;
    const wait = minReadySeconds * 1000 - elapsedSince(since, now);
    if (next === undefined || wait < next) next = wait;
  }
  return next;
}

export function maxRestarts(pod: Pod): number {
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
  return Math.max(0, ...statuses.map((status) => status.restartCount ?? 0));
}
