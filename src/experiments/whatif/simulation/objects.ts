// Adapts a scenario's objects to hollow nodes, so that a pod does not fail merely because its node has no files.

import type { PersistentVolume, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { at, clone, type KubeObject } from '../../../tools/kubectl/object.ts';
import { jobSpecOf } from '../input/workloads.ts';
import { selectByStandInLabel } from './stand-in.ts';

/** The spec of a pod, or of a workload's pod template. */
export const podSpecOf = (object: KubeObject): PodSpec | undefined =>
  (object.kind === 'Pod' ? object.spec : at(jobSpecOf(object) ?? object.spec, 'template', 'spec')) as
    | PodSpec
    | undefined;

/** Returns a copy. `keepsTokens` is for a policy that reads automountServiceAccountToken. */
export function forHollowNodes(original: KubeObject, { keepsTokens = false } = {}): KubeObject {
  const object = clone(original);
  const spec = podSpecOf(object);
  if (spec) adaptPodSpec(spec);
  // No simulated container reads its token, and signing one costs more than starting the pod.
  if (spec && !keepsTokens) spec.automountServiceAccountToken = false;
  if (object.kind === 'PersistentVolume' && object.spec) adaptVolume(object.spec as PersistentVolume['spec']);
  return object;
}

function adaptPodSpec(spec: PodSpec): void {
  // It would end a bare pod in every experiment, whatever the disruption.
  delete spec.activeDeadlineSeconds;

  // Without a type, the path is not checked.
  for (const { hostPath } of spec.volumes ?? []) delete hostPath?.type;

  // A hollow node has no block devices. The volume is still attached and staged.
  for (const container of [...(spec.initContainers ?? []), ...spec.containers]) delete container.volumeDevices;

  selectByStandInLabel(spec);
}

/** A local volume keeps its node affinity, which is all that ties it to a node. */
function adaptVolume(spec: PersistentVolume['spec']): void {
  const path = (spec.local ?? spec.hostPath)?.path;
  if (path === undefined) return;
  delete spec.local;
  spec.hostPath = { path };
}
