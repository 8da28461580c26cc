// Reconciles a PV, and reclaims it if its PVC is gone. Upstream: pv_controller.go syncVolume and reclaimVolume.

import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import {
  causeOf,
  hasAnnotation,
  ignoreNotFound,
  keyOf,
  namespacedKey,
  persistentVolumeClaims,
  type ReconcileResult,
  volumeAnnotations,
} from '../../client/index.ts';
import { unbind } from './bind.ts';
import { recycle } from './recycle.ts';
import type { BinderParts, BinderStore } from './store.ts';

export async function syncVolume(
  parts: BinderParts,
  store: BinderStore,
  volume: PersistentVolume,
): Promise<ReconcileResult> {
  const { claimRef } = volume.spec;
  if (!claimRef?.uid) {
    // Unbound, or pre-bound by the user to a PVC that has not bound yet.
    await store.setVolumePhase(volume, 'Available');
    if (claimRef) parts.lookAtClaim(namespacedKey(claimRef.namespace, claimRef.name ?? ''), causeOf(volume));
    return {};
  }
  const claim = await claimOf(parts, volume);
  if (!claim) return release(parts, store, volume);
  if (!claim.spec.volumeName) {
    if ((claim.spec.volumeMode ?? 'Filesystem') !== (volume.spec.volumeMode ?? 'Filesystem')) {
      const message = `Cannot bind PersistentVolume to requested PersistentVolumeClaim "${claim.metadata.name}" due to incompatible volumeMode.`;
      store.event(volume, 'Warning', 'VolumeMismatch', message);
      return {};
    }
    parts.lookAtClaim(keyOf(claim), causeOf(volume));
    return {};
  }
  if (claim.spec.volumeName === volume.metadata.name) {
    await store.setVolumePhase(volume, 'Bound');
    return {};
  }
  // The PVC is bound to a different PV.
  if (hasAnnotation(volume, volumeAnnotations.provisionedBy) && volume.spec.persistentVolumeReclaimPolicy === 'Delete')
    return release(parts, store, volume);
  await unbind(store, volume);
  return {};
}

/** The PVC that the PV is bound to, matched by UID. Falls back to a live read on a cache miss. */
async function claimOf(
  { claims, client }: BinderParts,
  { spec }: PersistentVolume,
): Promise<PersistentVolumeClaim | undefined> {
  const { namespace, name = '', uid } = spec.claimRef ?? {};
  const ifSameUid = (claim: PersistentVolumeClaim | undefined) => (claim?.metadata.uid === uid ? claim : undefined);
  const known = ifSameUid(claims.get(namespacedKey(namespace, name)));
  if (known) return known;
  return await client.get(persistentVolumeClaims, { namespace, name }).then(ifSameUid, ignoreNotFound);
}

async function release(parts: BinderParts, store: BinderStore, volume: PersistentVolume): Promise<ReconcileResult> {
  const phase = volume.status?.phase;
  const released = phase === 'Released' || phase === 'Failed' ? volume : await store.setVolumePhase(volume, 'Released');
  switch (released.spec.persistentVolumeReclaimPolicy) {
    case 'Delete':
      await remove(store, released);
      return {};
    case 'Recycle':
      return recycle(parts, store, released);
    default:
      return {};
  }
}

/** Provisioners delete their own volumes. Of the rest, only hostPath directories under /tmp can be deleted. */
async function remove(store: BinderStore, volume: PersistentVolume): Promise<void> {
  if (hasAnnotation(volume, volumeAnnotations.provisionedBy) || volume.metadata.deletionTimestamp) return;
  const { hostPath, csi } = volume.spec;
  if (csi) return;
  if (hostPath && /^\/tmp\/.+/.test(hostPath.path)) return store.deleteVolume(volume);
  const why = hostPath
    ? `host_path deleter only supports /tmp/.+ but received provided ${hostPath.path}`
    : `error getting deleter volume plugin for volume "${volume.metadata.name}": no deletable volume plugin matched`;
  if (volume.status?.phase === 'Failed' && volume.status.message === why) return;
  await store.setVolumePhase(volume, 'Failed', why);
  store.event(volume, 'Warning', 'VolumeFailedDelete', why);
}
