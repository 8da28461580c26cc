// Evicts a pod because of a taint: sets its DisruptionTarget condition, then deletes it.

import { type Clock, rfc3339 } from '../../../base/env/clock.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import type { Pod } from '../../api/generated/types.ts';
import { setCondition } from '../../client/conditions.ts';
import { isNotFound, pods, type RestClient } from '../../client/index.ts';

export interface Eviction {
  client: RestClient;
  clock: Clock;
  trace: TraceContext;
  /** The reason in the DisruptionTarget condition. */
  reason: string;
  message: string;
}

export async function evict(pod: Pod, { client, clock, trace, reason, message }: Eviction): Promise<void> {
  const { generation: observedGeneration } = pod.metadata;
  const condition = { type: 'DisruptionTarget', status: 'True', observedGeneration, reason, message };
  const conditions = setCondition(pod.status?.conditions, condition, rfc3339(clock.now()));
  try {
    await client.updateStatus(pods, { ...pod, status: { ...pod.status, conditions } }, { trace });
    await client.delete(pods, pod.metadata, { preconditions: { uid: pod.metadata.uid } }, { trace });
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
