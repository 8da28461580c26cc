// Binds and unbinds PVs and PVCs. Upstream: pv_controller.go bind and unbindVolume.
// Invariant: the PV's claimRef is written before the PVC's volumeName, each with a conditional update, so a binding
// interrupted by a crash is completed later and no PV is ever bound to two PVCs.

import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';
import { hasAnnotation, isBoundTo, volumeAnnotations } from '../../client/index.ts';
import type { BinderStore } from './store.ts';

const { bindCompleted, boundByController } = volumeAnnotations;

export async function bind(store: BinderStore, volume: PersistentVolume, claim: PersistentVolumeClaim): Promise<void> {
  const { namespace = '', name } = claim.metadata;
  const intent = { type: 'bindVolume', volume: volume.metadata.name, namespace, claim: name } as const;
  const isVolumeBound = isBoundTo(volume, claim) && volume.spec.claimRef?.uid;
  let bound = isVolumeBound ? volume : await store.updateVolume(withClaim(volume, claim), intent);
  bound = await store.setVolumePhase(bound, 'Bound');

  const isClaimBound = claim.spec.volumeName === bound.metadata.name && hasAnnotation(claim, bindCompleted);
  const next = isClaimBound ? claim : await store.updateClaim(withVolume(claim, bound), intent);
  await store.setClaimPhase(next, 'Bound', bound);
}

/** The PVC with volumeName set, annotated as completely bound. */
function withVolume(claim: PersistentVolumeClaim, volume: PersistentVolume): PersistentVolumeClaim {
  const { metadata, spec } = claim;
  const annotations = {
    ...metadata.annotations,
    [bindCompleted]: 'yes',
    // A binding that the user specified is never undone.
    ...(spec.volumeName ? {} : { [boundByController]: 'yes' }),
  };
  return { ...claim, spec: { ...spec, volumeName: volume.metadata.name }, metadata: { ...metadata, annotations } };
}

/** The PV with claimRef set, annotated as bound by the controller unless it was pre-bound. */
function withClaim(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const isPreBound = volume.spec.claimRef !== undefined && isBoundTo(volume, claim);
  const annotations = { ...volume.metadata.annotations, ...(isPreBound ? {} : { [boundByController]: 'yes' }) };
  return {
    ...volume,
    metadata: { ...volume.metadata, ...(Object.keys(annotations).length > 0 && { annotations }) },
    spec: {
      ...volume.spec,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
    },
  };
}

/** Unbinds a PV. A user-specified claimRef is kept, with its UID cleared. */
export async function unbind(store: BinderStore, volume: PersistentVolume): Promise<void> {
  const { claimRef, ...spec } = volume.spec;
  const { [boundByController]: ours, ...annotations } = volume.metadata.annotations ?? {};
  const retained =
    ours === undefined && claimRef ? { claimRef: { ...claimRef, uid: undefined, resourceVersion: undefined } } : {};
  const freed = { ...volume, metadata: { ...volume.metadata, annotations }, spec: { ...spec, ...retained } };
  await store.setVolumePhase(await store.updateVolume(freed, { type: 'releaseVolume' }), 'Available');
}
