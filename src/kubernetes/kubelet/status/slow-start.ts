// The pod condition that reports slow starts (docs/learning/time.md).

import { rfc3339 } from '../../../base/env/clock.ts';
import type { PodCondition } from '../../api/generated/types.ts';
import { slowStartCondition } from '../../api/slow-start.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';

/**
 * Undefined if the pod has had no slow start. `lastProbeTime` is the beginning of the latest slow start, moved back by
 * the duration of the earlier ones. The time from it to the end of the latest is therefore their total duration.
 */
export function generateSlowStart(
  containers: readonly ContainerStatus[],
  conditions: readonly PodCondition[],
  now: number,
): PodCondition | undefined {
  const before = conditions.find(({ type }) => type === slowStartCondition);
  const starting = containers.filter(({ slowSince, state }) => slowSince !== undefined && state === 'running');
  if (starting.length === 0) {
    if (before?.status !== 'True') return before;
    const { message: _, ...rest } = before;
    return { ...rest, status: 'False', reason: 'Finished', lastTransitionTime: rfc3339(now) };
  }
  const names = starting.map(({ metadata }) => metadata.name).join(' ');
  const message = `containers that start slowly because the node is emulated: [${names}]`;
  if (before?.status === 'True') return { ...before, message };
  // Without an earlier condition the difference is NaN, which becomes 0.
  const earlierDurationMs = Date.parse(before?.lastTransitionTime ?? '') - Date.parse(before?.lastProbeTime ?? '') || 0;
  const since = Math.min(...starting.map(({ slowSince = now }) => slowSince));
  return {
    type: slowStartCondition,
    status: 'True',
    reason: 'Emulation',
    message,
    lastProbeTime: rfc3339(since - earlierDurationMs),
    lastTransitionTime: rfc3339(now),
  };
}
