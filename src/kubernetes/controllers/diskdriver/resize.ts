// Expands a disk to match its PVC; the kubelet resizes the file system later. Upstream: external-resizer.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import {
  type EventRecorder,
  persistentVolumeClaims,
  persistentVolumes,
  type ReconcileContext,
  type RestClient,
  referenceTo,
  requestedStorage,
  resizePending,
} from '../../client/index.ts';

/** Whether a bound PVC requests more than its capacity. */
export function wantsToGrow(claim: PersistentVolumeClaim, volume: PersistentVolume): boolean {
  const requested = requestedStorage(claim);
  return (
    claim.status?.phase === 'Bound' &&
    compareQuantity(requested, claim.status.capacity?.['storage'] ?? '0') > 0 &&
    compareQuantity(requested, claim.status.allocatedResources?.['storage'] ?? '0') !== 0 &&
    volume.metadata.deletionTimestamp === undefined
  );
}

export async function grow(
  client: RestClient,
  recorder: EventRecorder,
  claim: PersistentVolumeClaim,
  volume: PersistentVolume,
  now: number,
  context: ReconcileContext,
): Promise<void> {
  const storage = requestedStorage(claim);
  const { trace } = context;
  const { name } = volume.metadata;
  await context.plan({
    subject: referenceTo(claim),
    saw: claim.status?.capacity ?? {},
    intent: { type: 'resizeVolume', name, storage },
  });
  recorder.event(claim, 'Normal', 'Resizing', `External resizer is resizing volume ${name}`, { trace });
  if (compareQuantity(volume.spec.capacity?.['storage'] ?? '0', storage) < 0)
    await client.update(persistentVolumes, { ...volume, spec: { ...volume.spec, capacity: { storage } } }, { trace });
  const block = volume.spec.volumeMode === 'Block';
  const others = (claim.status?.conditions ?? []).filter(({ type }) => type !== resizePending && type !== 'Resizing');
  const message = 'Waiting for user to (re-)start a pod to finish file system resize of volume on node.';
  const stamp = rfc3339(now);
  const pending = { type: resizePending, status: 'True', message, lastTransitionTime: stamp };
  const status = {
    ...claim.status,
    conditions: block ? others : [...others, pending],
    allocatedResources: { storage },
    ...(block ? { capacity: { storage } } : { allocatedResourceStatuses: { storage: 'NodeResizePending' } }),
  };
  await client.updateStatus(persistentVolumeClaims, { ...claim, status }, { trace });
  if (block) recorder.event(claim, 'Normal', 'VolumeResizeSuccessful', 'Resize volume succeeded', { trace });
  else
    recorder.event(claim, 'Normal', 'FileSystemResizeRequired', 'Require file system resize of volume on node', {
      trace,
    });
}
