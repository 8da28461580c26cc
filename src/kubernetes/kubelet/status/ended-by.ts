// The final status of a pod that the kubelet terminated, by eviction or for exceeding its deadline.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { PodStatus } from '../../api/generated/types.ts';
import type { KillRequest } from '../pods/pod-workers.ts';

/** @param now cluster ms */
export function endedBy({ reason, message = '', disruption }: KillRequest, status: PodStatus, now: number): PodStatus {
  if (!reason) return status;
  const ended = { ...status, phase: 'Failed', reason, message };
  if (!disruption) return ended;
  const target = { type: 'DisruptionTarget', status: 'True', reason: disruption, message };
  return { ...ended, conditions: [...(status.conditions ?? []), { ...target, lastTransitionTime: rfc3339(now) }] };
}
