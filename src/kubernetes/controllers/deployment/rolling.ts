// The RollingUpdate strategy: scales the new ReplicaSet up and the old ones down, one step at a time. Upstream:
// pkg/controller/deployment/rolling.go.
// Invariants: the ReplicaSets' desired replicas never total more than replicas + maxSurge; scaling down never takes the
// number of available pods below replicas - maxUnavailable.

import type { ReplicaSet } from '../../api/generated/types.ts';
import {
  activeReplicaSets,
  byCreation,
  deploymentComplete,
  maxUnavailable,
  newReplicaSetSize,
  sumReplicas,
  wantedReplicas,
} from './deployment-math.ts';
import type { DeploymentSync } from './deployment-sync.ts';
import { cleanupHistory, syncRevisions } from './revisions.ts';
import { syncRolloutStatus } from './rollout-status.ts';
import { scaleReplicaSet } from './scaling.ts';

export async function rolloutRolling(sync: DeploymentSync): Promise<number | undefined> {
  const createIfMissing = true;
  const { newOne, old } = await syncRevisions(sync, createIfMissing);
  if (!newOne) return undefined;
  const moved = (await growNew(sync, newOne)) || (await shrinkOld(sync, newOne, old));
  if (!moved && deploymentComplete(sync.deployment, sync.deployment.status ?? {})) await cleanupHistory(sync, old);
  return syncRolloutStatus(sync, newOne);
}

async function growNew(sync: DeploymentSync, newOne: ReplicaSet): Promise<boolean> {
  const wanted = wantedReplicas(sync.deployment);
  const current = wantedReplicas(newOne);
  if (current === wanted) return false;
  if (current > wanted) return scaleReplicaSet(sync, newOne, wanted);
  return scaleReplicaSet(sync, newOne, newReplicaSetSize(sync.deployment, sync.replicaSets, newOne));
}

/** Available replicas, excluding those beyond spec.replicas, which are about to be deleted. */
const availableAfterScaling = (set: ReplicaSet): number =>
  Math.min(set.status?.availableReplicas ?? 0, wantedReplicas(set));

async function shrinkOld(sync: DeploymentSync, newOne: ReplicaSet, old: readonly ReplicaSet[]): Promise<boolean> {
  const oldest = activeReplicaSets(old).sort(byCreation);
  if (oldest.length === 0) return false;
  const minAvailable = wantedReplicas(sync.deployment) - maxUnavailable(sync.deployment);
  const newUnavailable = wantedReplicas(newOne) - availableAfterScaling(newOne);
  // Unavailable new pods may never become available, so they do not justify scaling down old ones.
  const maxScaleDown = sumReplicas([...oldest, newOne]) - minAvailable - newUnavailable;
  if (maxScaleDown <= 0) return false;
  const unhealthy = await removeUnhealthy(sync, oldest, maxScaleDown);
  const removed = await removeAvailable(sync, oldest, newOne, minAvailable);
  return unhealthy + removed > 0;
}

/** Scales down unavailable old replicas first, since that does not reduce availability. */
async function removeUnhealthy(sync: DeploymentSync, old: ReplicaSet[], maxCleanup: number): Promise<number> {
  let removed = 0;
  for (const [index, each] of old.entries()) {
    if (removed >= maxCleanup) break;
    const current = wantedReplicas(each);
    const unhealthy = current - (each.status?.availableReplicas ?? 0);
    if (current === 0 || unhealthy <= 0) continue;
    const count = Math.min(maxCleanup - removed, unhealthy);
    await scaleReplicaSet(sync, each, current - count);
    old[index] = sync.replicaSets.find((latest) => latest.metadata.uid === each.metadata.uid) ?? each;
    removed += count;
  }
  return removed;
}

async function removeAvailable(
  sync: DeploymentSync,
  old: readonly ReplicaSet[],
  newOne: ReplicaSet,
  minAvailable: number,
): Promise<number> {
  const available = [...old, newOne].reduce((sum, each) => sum + availableAfterScaling(each), 0);
  let left = available - minAvailable;
  let removed = 0;
  for (const each of old) {
    if (left <= 0) break;
    const current = wantedReplicas(each);
    const count = Math.min(current, left);
    if (count === 0) continue;
    await scaleReplicaSet(sync, each, current - count);
    left -= count;
    removed += count;
  }
  return removed;
}
