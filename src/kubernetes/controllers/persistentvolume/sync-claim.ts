// Reconciles a PVC: binds it, requests provisioning, or reports why it is Pending. Upstream: pv_controller.go
// syncClaim.

import type { PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import {
  classOf,
  findMatchingVolume,
  hasAnnotation,
  ignoreNotFound,
  isBoundTo,
  isDelayedBinding,
  keyOf,
  mismatch,
  namesClass,
  type ReconcileResult,
  storageClasses,
  volumeAnnotations,
} from '../../client/index.ts';
import { bind } from './bind.ts';
import { provision } from './provision.ts';
import type { BinderParts, BinderStore } from './store.ts';

/** Pending PVCs are requeued periodically, so that the Event explaining the wait does not expire. */
const repeatEvents: ReconcileResult = { resyncAfterMs: 300_000 };

export async function syncClaim(
  parts: BinderParts,
  store: BinderStore,
  claim: PersistentVolumeClaim,
): Promise<ReconcileResult> {
  if (hasAnnotation(claim, volumeAnnotations.bindCompleted)) return syncBound(parts, store, claim);
  return claim.spec.volumeName ? syncNamed(parts, store, claim) : syncFree(parts, store, claim);
}

async function syncFree(
  parts: BinderParts,
  store: BinderStore,
  claim: PersistentVolumeClaim,
): Promise<ReconcileResult> {
  const className = classOf(claim);
  const storageClass = className ? await findClass(parts, className) : undefined;
  const delayed = isDelayedBinding(storageClass);
  const volume = findMatchingVolume(claim, parts.volumes.list(), { delayed });
  if (volume) {
    await bind(store, volume, claim);
    return {};
  }
  if (!namesClass(claim)) {
    const chosen = defaultClass(parts.classes.list());
    if (chosen) {
      const spec = { ...claim.spec, storageClassName: chosen.metadata.name };
      await store.updateClaim({ ...claim, spec }, { type: 'assignStorageClass', name: chosen.metadata.name });
      return {};
    }
  }
  const pending = await store.setClaimPhase(claim, 'Pending');
  if (delayed && !hasAnnotation(claim, volumeAnnotations.selectedNode)) {
    const { reason, message } = whyDelayed(parts, claim);
    store.event(pending, 'Normal', reason, message);
  } else if (className) {
    await provision(store, pending, className, storageClass);
  } else {
    const message = 'no persistent volumes available for this claim and no storage class is set';
    store.event(pending, 'Normal', 'FailedBinding', message);
  }
  return repeatEvents;
}

/** Falls back to a live read, because a StorageClass created together with the PVC may not be cached yet. */
async function findClass({ classes, client }: BinderParts, name: string): Promise<StorageClass | undefined> {
  const known = classes.getByKey(name);
  if (known) return known;
  return await client.get(storageClasses, { name }).catch(ignoreNotFound);
}

function whyDelayed({ podsOf }: BinderParts, claim: PersistentVolumeClaim): { reason: string; message: string } {
  const waiting = podsOf(keyOf(claim)).filter((pod) => !pod.spec.nodeName);
  if (waiting.length === 0)
    return { reason: 'WaitForFirstConsumer', message: 'waiting for first consumer to be created before binding' };
  const names = waiting.map(({ metadata }) => metadata.name).join(',');
  const noun = waiting.length > 1 ? 'pods' : 'pod';
  return { reason: 'WaitForPodScheduled', message: `waiting for ${noun} ${names} to be scheduled` };
}

/** Reconciles an unbound PVC that sets spec.volumeName. */
async function syncNamed(
  parts: BinderParts,
  store: BinderStore,
  claim: PersistentVolumeClaim,
): Promise<ReconcileResult> {
  const name = claim.spec.volumeName ?? '';
  const volume = parts.volumes.get(name);
  if (!volume) {
    await store.setClaimPhase(claim, 'Pending');
    return {};
  }
  if (!volume.spec.claimRef) {
    const problem = mismatch(volume, claim);
    if (!problem) {
      await bind(store, volume, claim);
      return {};
    }
    store.event(claim, 'Warning', 'VolumeMismatch', `Cannot bind to requested volume "${name}": ${problem}`);
    await store.setClaimPhase(claim, 'Pending');
    return repeatEvents;
  }
  if (isBoundTo(volume, claim)) {
    await bind(store, volume, claim);
    return {};
  }
  store.event(claim, 'Warning', 'FailedBinding', `volume "${name}" already bound to a different claim.`);
  await store.setClaimPhase(claim, 'Pending');
  return repeatEvents;
}

/** Reconciles a previously bound PVC, which either stays Bound or becomes Lost. */
async function syncBound(
  parts: BinderParts,
  store: BinderStore,
  claim: PersistentVolumeClaim,
): Promise<ReconcileResult> {
  const { volumeName } = claim.spec;
  const volume = volumeName ? parts.volumes.get(volumeName) : undefined;
  if (!volume) {
    const lost = volumeName ? 'has lost its PersistentVolume' : 'has lost reference to PersistentVolume';
    return lose(store, claim, 'ClaimLost', `Bound claim ${lost}. Data on the volume is lost!`);
  }
  if (volume.spec.claimRef && volume.spec.claimRef.uid !== claim.metadata.uid && !isBoundTo(volume, claim)) {
    const message = 'Two claims are bound to the same volume, this one is bound incorrectly';
    return lose(store, claim, 'ClaimMisbound', message);
  }
  await bind(store, volume, claim);
  return {};
}

async function lose(
  store: BinderStore,
  claim: PersistentVolumeClaim,
  reason: string,
  message: string,
): Promise<ReconcileResult> {
  if (claim.status?.phase !== 'Lost') {
    await store.setClaimPhase(claim, 'Lost');
    store.event(claim, 'Warning', reason, message);
  }
  return {};
}

/** The newest class that is marked as the default. */
function defaultClass(classes: readonly StorageClass[]): StorageClass | undefined {
  const stamp = ({ metadata }: StorageClass) => metadata.creationTimestamp ?? '';
  const defaults = classes.filter(({ metadata }) => metadata.annotations?.[volumeAnnotations.defaultClass] === 'true');
  defaults.sort((a, b) => {
    if (stamp(a) !== stamp(b)) return stamp(a) > stamp(b) ? -1 : 1;
    return a.metadata.name < b.metadata.name ? -1 : 1;
  });
  return defaults[0];
}
