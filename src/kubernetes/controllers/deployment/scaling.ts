// Scales ReplicaSets: individually, or proportionally when a Deployment is scaled during a rollout. Upstream:
// pkg/controller/deployment/sync.go scale, scaleReplicaSet.

import type { ReplicaSet } from '../../api/generated/types.ts';
import { replicaSets as replicaSetResource } from '../../client/index.ts';
import {
  activeReplicaSets,
  annotations,
  byCreation,
  isRollingUpdate,
  maxSurge,
  proportion,
  sumReplicas,
  wantedReplicas,
} from './deployment-math.ts';
import type { DeploymentSync } from './deployment-sync.ts';
import type { Revisions } from './revisions.ts';

/** Scales a ReplicaSet and annotates it with the Deployment's replica count. Returns whether its size changed. */
export async function scaleReplicaSet(sync: DeploymentSync, replicaSet: ReplicaSet, size: number): Promise<boolean> {
  const { deployment, client, recorder } = sync;
  const { trace } = sync.context;
  const wanted = wantedReplicas(deployment);
  const sizeAnnotations = {
    [annotations.desiredReplicas]: String(wanted),
    [annotations.maxReplicas]: String(wanted + maxSurge(deployment)),
  };
  const from = wantedReplicas(replicaSet);
  const { name } = replicaSet.metadata;
  const isAnnotated = Object.entries(sizeAnnotations).every(
    ([key, value]) => replicaSet.metadata.annotations?.[key] === value,
  );
  if (from === size && isAnnotated) return false;
  const direction = from < size ? 'up' : 'down';
  const changed = structuredClone(replicaSet);
  changed.spec = { ...changed.spec!, replicas: size };
  changed.metadata.annotations = { ...changed.metadata.annotations, ...sizeAnnotations };
  const change = from === size ? { field: 'metadata.annotations' } : { field: 'spec.replicas', from, to: size };
  await sync.plan(
    from === size
      ? { type: 'recordDesiredReplicas', name }
      : { type: 'scale', kind: 'ReplicaSet', name, replicas: size, direction },
    { replicas: from, wanted, total: sumReplicas(sync.replicaSets) },
    { verb: 'update', name, ...change },
  );
  sync.replace(await client.update(replicaSetResource, changed, { trace }));
  if (from === size) return false;
  const message = `Scaled ${direction} replica set ${name} from ${from} to ${size}`;
  recorder.event(deployment, 'Normal', 'ScalingReplicaSet', message, { trace });
  return true;
}

/** Whether the Deployment's spec.replicas changed since its ReplicaSets were last scaled. */
export function isScalingEvent(sync: DeploymentSync): boolean {
  return activeReplicaSets(sync.replicaSets).some((each) => {
    const annotated = each.metadata.annotations?.[annotations.desiredReplicas];
    return annotated !== undefined && Number(annotated) !== wantedReplicas(sync.deployment);
  });
}

/** Scales the ReplicaSets to the Deployment's desired size without advancing the rollout. */
export async function scaleDeployment(sync: DeploymentSync, { newOne, old }: Revisions): Promise<void> {
  const { deployment } = sync;
  const wanted = wantedReplicas(deployment);
  const only = activeOrLatest(newOne, old);
  if (only) {
    if (wantedReplicas(only) !== wanted) await scaleReplicaSet(sync, only, wanted);
    return;
  }
  if (isSaturated(sync, newOne)) {
    for (const each of activeReplicaSets(old)) await scaleReplicaSet(sync, each, 0);
    return;
  }
  if (!isRollingUpdate(deployment)) return;
  const active = activeReplicaSets(newOne ? [...old, newOne] : old);
  const allowed = wanted > 0 ? wanted + maxSurge(deployment) : 0;
  const toAdd = allowed - sumReplicas(active);
  // Largest first. Ties go to the newest when scaling up, and to the oldest when scaling down.
  active.sort((a, b) => wantedReplicas(b) - wantedReplicas(a) || (toAdd > 0 ? byCreation(b, a) : byCreation(a, b)));
  const sizes = new Map<ReplicaSet, number>();
  let added = 0;
  for (const each of active) {
    const share = proportion(each, deployment, toAdd, added);
    sizes.set(each, wantedReplicas(each) + share);
    added += share;
  }
  // The largest ReplicaSet absorbs the rounding error.
  const [largest] = active;
  if (largest && toAdd !== 0) sizes.set(largest, Math.max(0, sizes.get(largest)! + toAdd - added));
  for (const [each, size] of sizes) await scaleReplicaSet(sync, each, size);
}

/** The only active ReplicaSet, or the newest if none is active. Undefined if several are active. */
function activeOrLatest(newOne: ReplicaSet | undefined, old: readonly ReplicaSet[]): ReplicaSet | undefined {
  if (!newOne && old.length === 0) return undefined;
  const active = activeReplicaSets(newOne ? [...old, newOne] : old);
  if (active.length > 1) return undefined;
  return active[0] ?? newOne ?? [...old].sort((a, b) => byCreation(b, a))[0];
}

/** Whether the new ReplicaSet alone provides all desired replicas. */
function isSaturated(sync: DeploymentSync, newOne: ReplicaSet | undefined): boolean {
  if (!newOne) return false;
  const wanted = wantedReplicas(sync.deployment);
  return (
    wantedReplicas(newOne) === wanted &&
    Number(newOne.metadata.annotations?.[annotations.desiredReplicas]) === wanted &&
    (newOne.status?.availableReplicas ?? 0) === wanted
  );
}
