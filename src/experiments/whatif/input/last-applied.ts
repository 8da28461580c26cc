// Finds out what `kubectl apply` would do to a workload's `spec.replicas`. It removes a field that the last applied
// manifest had and the new one lacks, so both count. The objects need not be valid.

import { attempt } from '../../../base/lib/errors.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { lastApplied } from '../../../tools/kubectl/resource/helper.ts';
import type { AppliedReplicas } from '../scenario.ts';

function replicasOf(manifest: unknown): number | undefined {
  const replicas = at(manifest, 'spec', 'replicas');
  return Number.isInteger(replicas) && Number(replicas) >= 0 ? Number(replicas) : undefined;
}

const annotatedManifest = ({ metadata }: KubeObject): unknown =>
  attempt(() => JSON.parse(metadata.annotations?.[lastApplied] ?? ''));

/** For an object of a cluster. Undefined if it was not created with `kubectl apply`. */
export function appliedInCluster(live: KubeObject): AppliedReplicas | undefined {
  const manifest = annotatedManifest(live);
  return manifest ? { replicas: replicasOf(manifest), lastReplicas: replicasOf(manifest) } : undefined;
}

/** `earlier` is the result for a manifest of the same object that comes before this one in the input. */
export function appliedInFile(
  object: KubeObject,
  isExported: boolean,
  earlier?: AppliedReplicas,
): AppliedReplicas | undefined {
  const replicas = replicasOf(object);
  // The replicas of an export are whatever the autoscaler had chosen.
  if (isExported && replicas !== undefined) return appliedInCluster(object);
  return { replicas, lastReplicas: (earlier ?? appliedInCluster(object))?.replicas };
}

/** For a manifest whose object already exists in the cluster. kubectl then goes by that object's annotation. */
export function appliedOver(
  applied: AppliedReplicas | undefined,
  live: KubeObject | undefined,
): AppliedReplicas | undefined {
  return applied && live ? { ...applied, lastReplicas: appliedInCluster(live)?.replicas } : applied;
}
