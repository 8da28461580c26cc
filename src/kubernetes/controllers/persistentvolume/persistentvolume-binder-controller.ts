// Binds PersistentVolumeClaims (PVCs) to PersistentVolumes (PVs) and reclaims released PVs. Upstream:
// pkg/controller/volume/persistentvolume.
// Invariant: PVCs and PVs are reconciled one at a time, so two PVCs are never matched to the same PV.

import type { Cause } from '../../../base/env/trace.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/generated/types.ts';
import {
  AssumeCache,
  causeOf,
  claimKeysOf,
  classOf,
  hasAnnotation,
  keyOf,
  namespacedKey,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  storageClasses,
  volumeAnnotations,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { type BinderParts, BinderStore } from './store.ts';
import { syncClaim } from './sync-claim.ts';
import { syncVolume } from './sync-volume.ts';

const name = 'persistentvolume-binder-controller';
const podsByClaim = 'pods by claim';
/** --pvclaimbinder-sync-period */
const syncPeriodMs = 15_000;

export const initPersistentVolumeBinder: InitController = ({ env, client, informers, recorder, controller }) => {
  // One queue, so that a single worker handles both kinds of key: "volume x" and "claim ns/y".
  const queue = new WorkQueue({ clock: env.clock });
  const claimInformer = informers.of(persistentVolumeClaims);
  const volumeInformer = informers.of(persistentVolumes);
  const classInformer = informers.of(storageClasses);
  const podInformer = informers.of(pods);
  podInformer.addIndex(podsByClaim, claimKeysOf);
  const enqueueClaim = (key: string, cause: Cause) => queue.add(`claim ${key}`, cause);
  const enqueueVolume = (key: string, cause: Cause) => queue.add(`volume ${key}`, cause);
  const parts: BinderParts = {
    client,
    recorder: recorder('persistentvolume-controller'),
    claims: new AssumeCache(claimInformer),
    volumes: new AssumeCache(volumeInformer),
    classes: classInformer.lister,
    podsOf: (key) => podInformer.lister.byIndex(podsByClaim, key),
    lookAtClaim: enqueueClaim,
  };

  const isWaiting = (claim: PersistentVolumeClaim) => !hasAnnotation(claim, volumeAnnotations.bindCompleted);
  /** Enqueues the pending PVCs that a change may unblock. */
  const enqueuePending = (cause: Cause, isAffected: (claim: PersistentVolumeClaim) => boolean) => {
    for (const claim of claimInformer.lister.list())
      if (isWaiting(claim) && isAffected(claim)) enqueueClaim(keyOf(claim), cause);
  };
  const onClaim = (claim: PersistentVolumeClaim) => enqueueClaim(keyOf(claim), causeOf(claim));
  claimInformer.addHandler({
    onAddOrUpdate: onClaim,
    onDelete(claim) {
      if (claim.spec.volumeName) enqueueVolume(claim.spec.volumeName, causeOf(claim));
    },
  });
  const onVolume = (volume: PersistentVolume) => {
    enqueueVolume(volume.metadata.name, causeOf(volume));
    if (volume.status?.phase !== 'Available') return;
    enqueuePending(
      causeOf(volume),
      (claim) => claim.spec.volumeName === volume.metadata.name || classOf(claim) === classOf(volume),
    );
  };
  volumeInformer.addHandler({
    onAddOrUpdate: onVolume,
    onDelete(volume) {
      const { claimRef } = volume.spec;
      if (claimRef) enqueueClaim(namespacedKey(claimRef.namespace, claimRef.name ?? ''), causeOf(volume));
    },
  });
  // A PVC without a class ('') is affected too, because the class may be the new default.
  const onClass = (object: Parameters<typeof causeOf>[0]) =>
    enqueuePending(causeOf(object), (claim) => ['', object.metadata.name].includes(classOf(claim)));
  classInformer.addHandler({ onAddOrUpdate: onClass });
  // Requeue after a delay, so that a WaitForFirstConsumer PVC's Event can name the pods that are still unscheduled.
  const onPod = (pod: Pod) => {
    if (pod.spec.nodeName) return;
    for (const key of claimKeysOf(pod)) {
      const claim = claimInformer.lister.getByKey(key);
      if (claim && isWaiting(claim)) queue.addAfter(`claim ${key}`, syncPeriodMs, causeOf(pod));
    }
  };
  podInformer.addHandler({ onAdd: onPod });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const [kind, id = ''] = key.split(' ');
    const store = new BinderStore(parts, context);
    if (kind === 'volume') {
      const volume = parts.volumes.get(id);
      return volume ? syncVolume(parts, store, volume) : {};
    }
    const claim = parts.claims.get(id);
    return claim ? syncClaim(parts, store, claim) : {};
  }

  return controller(name, { queue, reconcile });
};
