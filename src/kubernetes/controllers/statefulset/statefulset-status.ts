// The status of a StatefulSet, from its pods. Upstream: computeReplicaStatus, completeRollingUpdate.

import type { Instant } from '../../../base/lib/async/date-steps.ts';
import type { Pod, StatefulSet, StatefulSetStatus } from '../../api/generated/types.ts';
import { isPodAvailable, isPodReady } from '../shared/pods.ts';
import { wantedReplicas } from './identity.ts';
import type { Revisions } from './revisions.ts';
import { revisionOf } from './stateful-pod.ts';

export function calculateStatus(
  set: StatefulSet,
  pods: readonly Pod[],
  { current, update, collisionCount }: Revisions,
  now: Instant,
): StatefulSetStatus {
  const count = (test: (pod: Pod) => boolean) => pods.filter(test).length;
  const countAtRevision = (revision: string) =>
    count((pod) => !pod.metadata.deletionTimestamp && revisionOf(pod) === revision);
  const ready = (pod: Pod) => pod.status?.phase === 'Running' && isPodReady(pod);
  const status = {
    ...set.status,
    observedGeneration: set.metadata.generation,
    replicas: pods.length,
    readyReplicas: count(ready),
    availableReplicas: count((pod) => ready(pod) && isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now)),
    currentReplicas: countAtRevision(current.metadata.name),
    updatedReplicas: countAtRevision(update.metadata.name),
    currentRevision: current.metadata.name,
    updateRevision: update.metadata.name,
    collisionCount,
  };
  const wanted = wantedReplicas(set);
  const complete = [status.updatedReplicas, status.readyReplicas, status.replicas].every((each) => each === wanted);
  if (complete && set.spec.updateStrategy?.type !== 'OnDelete') {
    status.currentReplicas = status.updatedReplicas;
    status.currentRevision = status.updateRevision;
  }
  return status;
}

/** The API server omits zero counts. */
export function statusEqual(a: StatefulSetStatus | undefined, b: StatefulSetStatus): boolean {
  const numbers = [
    'observedGeneration',
    'replicas',
    'readyReplicas',
    'availableReplicas',
    'currentReplicas',
    'updatedReplicas',
    'collisionCount',
  ] as const;
  return (
    numbers.every((field) => (a?.[field] ?? 0) === (b[field] ?? 0)) &&
    a?.currentRevision === b.currentRevision &&
    a?.updateRevision === b.updateRevision
  );
}
