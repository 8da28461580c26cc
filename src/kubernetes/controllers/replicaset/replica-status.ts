// The status of a ReplicaSet, from its pods. Upstream: pkg/controller/replicaset replica_set_utils.go.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Instant } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { Pod, ReplicaSetStatus } from '../../api/generated/types.ts';
import { selectorFromSet, selectorMatches } from '../../api/selection/labels.ts';
import { findCondition, removeCondition, setCondition } from '../../client/conditions.ts';
import { isPodAvailable, isPodReady } from '../shared/pods.ts';
import type { ReplicaOwner } from './replica-owner.ts';

/**
 * @param active pods that count as replicas
 * @param failure the error from creating or deleting pods in this reconcile, if any
 */
export function calculateStatus(
  owner: ReplicaOwner,
  active: readonly Pod[],
  terminating: readonly Pod[],
  failure: unknown,
  now: Instant,
): ReplicaSetStatus {
  const templateLabels = selectorFromSet(owner.spec?.template?.metadata?.labels);
  const minReadySeconds = owner.spec?.minReadySeconds ?? 0;
  let conditions = owner.status?.conditions ?? [];
  const failed = findCondition(conditions, 'ReplicaFailure');
  if (failure !== undefined && !failed) {
    const tooFew = active.length < (owner.spec?.replicas ?? 1);
    const reason = tooFew ? 'FailedCreate' : 'FailedDelete';
    const condition = { type: 'ReplicaFailure', status: 'True', reason, message: messageOf(failure) };
    conditions = setCondition(conditions, condition, rfc3339(now.date));
  } else if (failure === undefined && failed) {
    conditions = removeCondition(conditions, 'ReplicaFailure');
  }
  const count = (test: (pod: Pod) => boolean) => active.filter(test).length;
  return {
    replicas: active.length,
    fullyLabeledReplicas: count((pod) => selectorMatches(templateLabels, pod.metadata.labels)),
    readyReplicas: count(isPodReady),
    availableReplicas: count((pod) => isPodAvailable(pod, minReadySeconds, now)),
    // ReplicationControllers have no such field.
    ...(owner.kind === 'ReplicaSet' ? { terminatingReplicas: terminating.length } : {}),
    observedGeneration: owner.metadata.generation,
    ...(conditions.length > 0 ? { conditions } : {}),
  };
}

/** The API server omits zero counts. */
export function statusEqual(a: ReplicaSetStatus | undefined, b: ReplicaSetStatus): boolean {
  const fields = [
    'replicas',
    'fullyLabeledReplicas',
    'readyReplicas',
    'availableReplicas',
    'terminatingReplicas',
    'observedGeneration',
  ] as const;
  return (
    fields.every((field) => (a?.[field] ?? 0) === (b[field] ?? 0)) &&
    JSON.stringify(a?.conditions ?? []) === JSON.stringify(b.conditions ?? [])
  );
}
