// The controller side of the built-in CSI drivers (src/kubernetes/client/component-helpers/disk-driver.ts). It does the work of
// the external-provisioner, external-attacher and external-resizer sidecars.

import { sleep } from '../../../base/env/clock.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, VolumeAttachment } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import {
  causeOf,
  claimNameOf,
  classOf,
  diskDriver,
  diskNameOf,
  dockerVolumeAnnotation,
  fileDriver,
  isAlreadyExists,
  isBuiltInDriver,
  isNotFound,
  keyOf,
  namespacedKey,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  storageClasses,
  storageLocationOf,
  unassignedLocation,
  volumeAttachments,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { together } from '../shared/context.ts';
import { installDrivers } from './install.ts';
import { assignedTo, consumerNode, describeLocation, labelsForNewVolume } from './location.ts';
import {
  driverFor,
  isDisposable,
  provisionerFinalizer,
  refusal,
  volumeFor,
  volumeNameFor,
  wantsVolume,
} from './provision.ts';
import { grow, wantsToGrow } from './resize.ts';
import { SourceError, sourceOf } from './sources.ts';

const name = 'disk-driver-controller';
const attacherFinalizer = 'external-attacher/disk-csi-drydock-dev';
const refusedClaimRetryMs = 5 * 60_000;
const dataSourceRetryMs = 5000;
const stillAttachedRetryMs = 15_000;
const dockerNodeRetryMs = 15_000;
const installRetryMs = 1000;

export const initDiskDriverController: InitController = ({
  env,
  client,
  informers,
  config,
  recorder: newRecorder,
  onError,
  controller,
}) => {
  const queue = new WorkQueue({ clock: env.clock });
  const recorders = { disk: newRecorder(diskDriver), file: newRecorder(fileDriver) };
  const recorderOf = (driver: string | undefined) => (driver === fileDriver ? recorders.file : recorders.disk);
  const claimInformer = informers.of(persistentVolumeClaims);
  const volumeInformer = informers.of(persistentVolumes);
  const classInformer = informers.of(storageClasses);
  const attachmentInformer = informers.of(volumeAttachments);
  const nodeInformer = informers.of(nodes);
  const podInformer = informers.of(pods);
  const onClaim = (claim: PersistentVolumeClaim) => queue.add(`claim ${keyOf(claim)}`, causeOf(claim));
  const onVolume = (volume: PersistentVolume) => {
    if (isBuiltInDriver(volume.spec.csi?.driver)) queue.add(`volume ${keyOf(volume)}`, causeOf(volume));
  };
  const onAttachment = (attachment: VolumeAttachment) => {
    if (attachment.spec.attacher === diskDriver) queue.add(`attachment ${keyOf(attachment)}`, causeOf(attachment));
  };
  const enqueueIfUnassigned = (claim: PersistentVolumeClaim) => {
    const volume = volumeInformer.lister.getByKey(claim.spec.volumeName ?? '');
    if (volume && storageLocationOf(volume) === unassignedLocation) onVolume(volume);
  };
  const onPod = (pod: Pod) => {
    if (!pod.spec.nodeName) return;
    for (const each of pod.spec.volumes ?? []) {
      const claimName = claimNameOf(pod, each);
      const claim = claimName ? claimInformer.lister.get(pod.metadata.namespace, claimName) : undefined;
      if (claim) enqueueIfUnassigned(claim);
    }
  };
  podInformer.addHandler({ onAddOrUpdate: onPod });
  claimInformer.addHandler({ onAddOrUpdate: onClaim });
  // A pod that bypassed the scheduler can be on its node before the PVC is bound.
  claimInformer.addHandler({ onAddOrUpdate: enqueueIfUnassigned });
  classInformer.addHandler({
    onAdd(storageClass) {
      for (const claim of claimInformer.lister.list())
        if (classOf(claim) === storageClass.metadata.name) onClaim(claim);
    },
  });
  volumeInformer.addHandler({ onAddOrUpdate: onVolume });
  attachmentInformer.addHandler({
    onAddOrUpdate: onAttachment,
    onDelete: (attachment) => queue.add(`volume ${attachment.spec.source.persistentVolumeName}`, causeOf(attachment)),
  });

  async function syncClaim(claim: PersistentVolumeClaim, context: ReconcileContext): Promise<ReconcileResult> {
    const { trace } = context;
    const storageClass = classInformer.lister.getByKey(classOf(claim));
    const bound = claim.spec.volumeName ? volumeInformer.lister.getByKey(claim.spec.volumeName) : undefined;
    if (bound && isBuiltInDriver(bound.spec.csi?.driver) && wantsToGrow(claim, bound))
      await grow(client, recorderOf(bound.spec.csi?.driver), claim, bound, env.clock.now(), context);
    if (!storageClass || !wantsVolume(claim, storageClass)) return {};
    const volume = volumeNameFor(claim);
    if (volumeInformer.lister.getByKey(volume)) return {};
    const recorder = recorderOf(storageClass.provisioner);
    const draft = volumeFor(
      claim,
      storageClass,
      labelsForNewVolume(claim, nodeInformer.lister, config.hasDockerNodes ?? false),
    );
    const what = `External provisioner is provisioning volume for claim "${keyOf(claim)}"`;
    const refusalReason = refusal(claim, storageClass);
    await context.plan({
      subject: referenceTo(claim),
      intent: refusalReason ? { type: 'failProvisioning' } : { type: 'create', kind: 'PersistentVolume', name: volume },
    });
    recorder.event(claim, 'Normal', 'Provisioning', what, { trace });
    if (refusalReason) {
      const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${refusalReason}`;
      recorder.event(claim, 'Warning', 'ProvisioningFailed', message, { trace });
      return { requeueAfterMs: refusedClaimRetryMs };
    }
    try {
      const source = await sourceOf(client, claim, driverFor(claim, storageClass), {
        claims: claimInformer.lister,
        volumes: volumeInformer.lister,
      });
      if (source) await env.blocks.copy(source, diskNameOf(draft));
    } catch (error) {
      if (!(error instanceof SourceError)) throw error;
      const message = `failed to provision volume with StorageClass "${storageClass.metadata.name}": ${error.message}`;
      recorder.event(claim, 'Warning', 'ProvisioningFailed', message, { trace });
      return { requeueAfterMs: dataSourceRetryMs };
    }
    try {
      await client.create(persistentVolumes, draft, { trace });
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      return {};
    }
    recorder.event(claim, 'Normal', 'ProvisioningSucceeded', `Successfully provisioned volume ${volume}`, { trace });
    return {};
  }

  async function syncVolume(volume: PersistentVolume, context: ReconcileContext): Promise<ReconcileResult> {
    const { metadata, spec } = volume;
    const { claimRef } = spec;
    const claim = claimRef && claimInformer.lister.getByKey(namespacedKey(claimRef.namespace, claimRef.name ?? ''));
    // The PVC may have been expanded before its PV reached the cache.
    if (claim) queue.add(`claim ${keyOf(claim)}`, causeOf(volume));
    if (!isDisposable(volume)) {
      if (await assignLocation(volume, context)) return {};
      // The user is deleting only the PV object; the disk is retained.
      const retained = metadata.deletionTimestamp && (spec.persistentVolumeReclaimPolicy !== 'Delete' || !claimRef);
      if (retained) await removeFinalizer(volume, context);
      return {};
    }
    const attachment = attachmentInformer.lister
      .list()
      .find(({ spec: of }) => of.source.persistentVolumeName === metadata.name);
    if (attachment) {
      const message = `persistentvolume ${metadata.name} is still attached to node ${attachment.spec.nodeName}`;
      recorders.disk.event(volume, 'Warning', 'VolumeFailedDelete', message, { trace: context.trace });
      return { requeueAfterMs: stillAttachedRetryMs };
    }
    await context.plan({
      subject: referenceTo(volume),
      saw: { phase: volume.status?.phase ?? '' },
      intent: { type: 'deleteDisk' },
    });
    await env.blocks.delete(diskNameOf(volume));
    if (!metadata.deletionTimestamp)
      await client.delete(
        persistentVolumes,
        { name: metadata.name },
        { preconditions: { uid: metadata.uid } },
        { trace: context.trace },
      );
    else if (awaitsDockerNode(volume, context)) return { requeueAfterMs: dockerNodeRetryMs };
    else await removeFinalizer(volume, context);
    return {};
  }

  /** Gives an unassigned volume the location of its first pod's node. Resolves with whether it did. */
  async function assignLocation(volume: PersistentVolume, { trace }: ReconcileContext): Promise<boolean> {
    if (storageLocationOf(volume) !== unassignedLocation) return false;
    const node = consumerNode(volume, podInformer.lister, nodeInformer.lister);
    if (!node) return false;
    await client.update(persistentVolumes, assignedTo(volume, node), { trace });
    const message = `The volume's data is stored ${describeLocation(node)}`;
    recorderOf(volume.spec.csi?.driver).event(volume, 'Normal', 'StorageAssigned', message, { trace });
    return true;
  }

  /** Only a node of its engine can remove a Docker volume (src/cluster/processes/docker/volume-driver.ts). */
  function awaitsDockerNode(volume: PersistentVolume, { trace }: ReconcileContext): boolean {
    const dockerVolume = volume.metadata.annotations?.[dockerVolumeAnnotation];
    if (!dockerVolume) return false;
    const warn = (message: string) =>
      recorderOf(volume.spec.csi?.driver).event(volume, 'Warning', 'VolumeFailedDelete', message, { trace });
    const onEngine = nodeInformer.lister.list().filter((node) => storageLocationOf(node) === storageLocationOf(volume));
    if (onEngine.length === 0) {
      warn(`the Docker volume ${dockerVolume} is left on its engine, which has no node in this cluster`);
      return false;
    }
    if (!onEngine.some(isReady)) {
      const names = onEngine.map(({ metadata }) => metadata.name).join(' ');
      warn(
        `no node is ready to remove the Docker volume ${dockerVolume}. To leave it, run: kubectl delete node ${names}`,
      );
    }
    return true;
  }

  async function removeFinalizer(volume: PersistentVolume, { trace }: ReconcileContext): Promise<void> {
    const finalizers = volume.metadata.finalizers ?? [];
    if (!finalizers.includes(provisionerFinalizer)) return;
    const rest = finalizers.filter((finalizer) => finalizer !== provisionerFinalizer);
    await client.update(
      persistentVolumes,
      { ...volume, metadata: { ...volume.metadata, finalizers: rest } },
      { trace },
    );
  }

  /** Attaching only grants permission: the node opens the disk when mounting, taking it over from any other node. */
  async function syncAttachment(attachment: VolumeAttachment, { trace }: ReconcileContext): Promise<ReconcileResult> {
    const { metadata, status } = attachment;
    const finalizers = metadata.finalizers ?? [];
    const hasFinalizer = finalizers.includes(attacherFinalizer);
    if (metadata.deletionTimestamp) {
      if (!hasFinalizer) return {};
      const rest = finalizers.filter((finalizer) => finalizer !== attacherFinalizer);
      await client.update(volumeAttachments, { ...attachment, metadata: { ...metadata, finalizers: rest } }, { trace });
      return {};
    }
    let current = attachment;
    if (!hasFinalizer)
      current = await client.update(
        volumeAttachments,
        { ...attachment, metadata: { ...metadata, finalizers: [...finalizers, attacherFinalizer] } },
        { trace },
      );
    if (!status?.attached)
      await client.updateStatus(volumeAttachments, { ...current, status: { attached: true } }, { trace });
    return {};
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const [kind, id = ''] = key.split(' ');
    const claim = kind === 'claim' && claimInformer.lister.getByKey(id);
    if (claim) return syncClaim(claim, context);
    const volume = kind === 'volume' && volumeInformer.lister.getByKey(id);
    const attachment = kind === 'attachment' && attachmentInformer.lister.getByKey(id);
    try {
      if (volume) return await syncVolume(volume, context);
      if (attachment) return await syncAttachment(attachment, context);
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    return {};
  }

  const install = {
    async run(signal: AbortSignal) {
      while (!signal.aborted) {
        try {
          return await installDrivers(client, config.hasDockerNodes);
        } catch (error) {
          onError(name)('install', error);
          await sleep(env.clock, installRetryMs, signal).catch(() => {});
        }
      }
    },
  };
  return together(install, controller(name, { queue, reconcile, workers: 4 }));
};
