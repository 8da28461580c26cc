// Computes a Deployment's replica counts and conditions. Upstream: pkg/controller/deployment/progress.go.

import { instantOf } from '../../../base/lib/async/date-steps.ts';
import type { DeploymentCondition, DeploymentStatus, ReplicaSet } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { findCondition } from '../../client/conditions.ts';
import { canonicalJson, withoutZeros } from '../../client/equality.ts';
import {
  newCondition,
  progressingCondition,
  removeDeploymentCondition,
  setDeploymentCondition,
} from './deployment-conditions.ts';
import {
  deploymentComplete,
  deploymentProgressing,
  deploymentTimedOut,
  hasProgressDeadline,
  maxUnavailable,
  sumReplicas,
  sumStatus,
  untilProgressDeadline,
  wantedReplicas,
} from './deployment-math.ts';
import type { DeploymentSync } from './deployment-sync.ts';

/** Added to the wait, so that the deadline has passed when it is checked. */
const deadlineMarginMs = 1000;

/** Updates the status if it changed. Returns the ms until the progress deadline must be checked, if one applies. */
export async function syncRolloutStatus(
  sync: DeploymentSync,
  newOne: ReplicaSet | undefined,
): Promise<number | undefined> {
  const { deployment } = sync;
  const status = calculateDeploymentStatus(sync, newOne);
  if (!hasProgressDeadline(deployment)) removeDeploymentCondition(status, 'Progressing');
  const current = progressingCondition(deployment.status);
  const wasComplete = status.replicas === status.updatedReplicas && current?.reason === 'NewReplicaSetAvailable';
  if (hasProgressDeadline(deployment) && !wasComplete) setProgress(sync, status, newOne, current);

  const failure = replicaFailure(sync.replicaSets, newOne);
  if (failure) setDeploymentCondition(status, failure);
  else removeDeploymentCondition(status, 'ReplicaFailure');

  if (statusEqual(deployment.status, status)) return untilDeadline(sync, status);
  await sync.updateStatus(status);
  return undefined;
}

/** Updates the counts and Available, but not Progressing, for a Deployment that is paused, scaling or being deleted. */
export async function syncStatusOnly(sync: DeploymentSync, newOne: ReplicaSet | undefined): Promise<void> {
  const status = calculateDeploymentStatus(sync, newOne);
  if (!statusEqual(sync.deployment.status, status)) await sync.updateStatus(status);
}

function setProgress(
  sync: DeploymentSync,
  status: DeploymentStatus,
  newOne: ReplicaSet | undefined,
  current: DeploymentCondition | undefined,
): void {
  const { deployment } = sync;
  const name = newOne ? `ReplicaSet "${newOne.metadata.name}"` : `Deployment "${deployment.metadata.name}"`;
  const now = sync.now();
  if (deploymentComplete(deployment, status)) {
    const message = `${name} has successfully progressed.`;
    setDeploymentCondition(status, newCondition('Progressing', 'True', 'NewReplicaSetAvailable', message, now));
  } else if (deploymentProgressing(deployment, status)) {
    const condition = newCondition('Progressing', 'True', 'ReplicaSetUpdated', `${name} is progressing.`, now);
    // Any progress refreshes lastUpdateTime, from which the deadline is measured.
    if (current?.status === 'True') condition.lastTransitionTime = current.lastTransitionTime;
    removeDeploymentCondition(status, 'Progressing');
    setDeploymentCondition(status, condition);
  } else if (deploymentTimedOut(deployment, status, podsOf(sync), instantOf(sync.env.clock))) {
    const message = `${name} has timed out progressing.`;
    setDeploymentCondition(status, newCondition('Progressing', 'False', 'ProgressDeadlineExceeded', message, now));
  }
}

function calculateDeploymentStatus(sync: DeploymentSync, newOne: ReplicaSet | undefined): DeploymentStatus {
  const { deployment, replicaSets } = sync;
  const latest = newOne && (replicaSets.find((each) => each.metadata.uid === newOne.metadata.uid) ?? newOne);
  const available = sumStatus(replicaSets, 'availableReplicas');
  const status: DeploymentStatus = {
    observedGeneration: deployment.metadata.generation,
    replicas: sumStatus(replicaSets, 'replicas'),
    updatedReplicas: latest?.status?.replicas ?? 0,
    readyReplicas: sumStatus(replicaSets, 'readyReplicas'),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, sumReplicas(replicaSets) - available),
    terminatingReplicas: sumStatus(replicaSets, 'terminatingReplicas'),
    ...(deployment.status?.collisionCount === undefined ? {} : { collisionCount: deployment.status.collisionCount }),
    conditions: [...(deployment.status?.conditions ?? [])],
  };
  const enough = available >= wantedReplicas(deployment) - maxUnavailable(deployment);
  setDeploymentCondition(status, availableCondition(enough, sync.now()));
  return status;
}

function availableCondition(isAvailable: boolean, now: string): DeploymentCondition {
  if (isAvailable)
    return newCondition('Available', 'True', 'MinimumReplicasAvailable', 'Deployment has minimum availability.', now);
  const message = 'Deployment does not have minimum availability.';
  return newCondition('Available', 'False', 'MinimumReplicasUnavailable', message, now);
}

/** ReplicaFailure of the new ReplicaSet, or of any other. */
function replicaFailure(all: readonly ReplicaSet[], newOne: ReplicaSet | undefined): DeploymentCondition | undefined {
  const others = all.filter((each) => each.metadata.uid !== newOne?.metadata.uid);
  for (const each of [...(newOne ? [newOne] : []), ...others]) {
    const condition = findCondition(each.status?.conditions, 'ReplicaFailure');
    if (condition?.status !== 'True') continue;
    const { lastTransitionTime, reason = '', message = '' } = condition;
    return {
      type: 'ReplicaFailure',
      status: 'True',
      reason,
      message,
      lastTransitionTime,
      lastUpdateTime: lastTransitionTime,
    };
  }
  return undefined;
}

function untilDeadline(sync: DeploymentSync, status: DeploymentStatus): number | undefined {
  const { deployment } = sync;
  const condition = progressingCondition(deployment.status);
  if (!hasProgressDeadline(deployment) || !condition || deploymentComplete(deployment, status)) return undefined;
  if (condition.reason === 'ProgressDeadlineExceeded' || condition.reason === 'NewReplicaSetAvailable')
    return undefined;
  const since = parseTime(condition.lastUpdateTime ?? '');
  if (since === undefined) return undefined;
  const remainingMs = untilProgressDeadline(deployment, podsOf(sync), since, instantOf(sync.env.clock));
  return Math.max(0, remainingMs) + deadlineMarginMs;
}

const podsOf = ({ podsByReplicaSet }: DeploymentSync) => [...podsByReplicaSet.values()].flat();

/** The API server omits zero counts. */
function statusEqual(a: DeploymentStatus | undefined, b: DeploymentStatus): boolean {
  return canonicalJson(withoutZeros(a ?? {})) === canonicalJson(withoutZeros(b));
}
