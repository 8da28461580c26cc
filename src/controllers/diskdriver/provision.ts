// Provisions and deletes the driver's volumes, with the Events and annotations of upstream's external-provisioner.
// Disks are thin-provisioned, so provisioning only creates the PersistentVolume.

import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import {
  classOf,
  type Draft,
  diskDriver,
  hasAnnotation,
  isDelayedBinding,
  requestedStorage,
  volumeAnnotations,
} from '../../client/index.ts';

export const provisionerFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';
const largest = '16Ti';
/** The minimum size of an ext4 file system. */
const smallest = '4Mi';
const csiModes: Record<string, string> = {
  ReadWriteMany: 'MULTI_NODE_MULTI_WRITER',
  ReadOnlyMany: 'MULTI_NODE_READER_ONLY',
};

export const volumeNameFor = ({ metadata }: PersistentVolumeClaim): string => `pvc-${metadata.uid}`;

export function wantsVolume(claim: PersistentVolumeClaim, storageClass: StorageClass | undefined): boolean {
  const { annotations, deletionTimestamp } = claim.metadata;
  return (
    annotations?.[volumeAnnotations.storageProvisioner] === diskDriver &&
    !claim.spec.volumeName &&
    !deletionTimestamp &&
    storageClass?.provisioner === diskDriver &&
    (!isDelayedBinding(storageClass) || hasAnnotation(claim, volumeAnnotations.selectedNode))
  );
}

/** The reason why the driver cannot provision this PVC, if any. */
export function refusal(claim: PersistentVolumeClaim, { parameters = {} }: StorageClass): string | undefined {
  const { accessModes = [], selector } = claim.spec;
  if (selector) return 'claim Selector is not supported';
  const shared = accessModes.map((mode) => csiModes[mode]).find((mode) => mode !== undefined);
  if (shared)
    return `rpc error: code = InvalidArgument desc = Volume capabilities ${shared} not supported. Only AccessModes[ReadWriteOnce, ReadWriteOncePod] supported.`;
  for (const [name, value] of Object.entries(parameters)) {
    if (name === 'csi.storage.k8s.io/fstype') {
      if (value !== 'ext4')
        return `rpc error: code = InvalidArgument desc = fstype ${value} is not supported, only ext4`;
    } else if (!name.startsWith('csi.storage.k8s.io/'))
      return `rpc error: code = InvalidArgument desc = Invalid parameter key ${name} for CreateVolume`;
  }
  if (compareQuantity(requestedStorage(claim), largest) > 0)
    return `rpc error: code = OutOfRange desc = the maximum volume size is ${largest}`;
  return undefined;
}

export function volumeFor(claim: PersistentVolumeClaim, storageClass: StorageClass): Draft<PersistentVolume> {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const volume = volumeNameFor(claim);
  const wanted = requestedStorage(claim);
  const topologies = storageClass.allowedTopologies ?? [];
  return {
    metadata: {
      name: volume,
      annotations: { [volumeAnnotations.provisionedBy]: diskDriver },
      finalizers: [provisionerFinalizer],
    },
    spec: {
      capacity: { storage: compareQuantity(wanted, smallest) < 0 ? smallest : wanted },
      accessModes: claim.spec.accessModes ?? [],
      volumeMode: claim.spec.volumeMode ?? 'Filesystem',
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: classOf(claim),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
      csi: {
        driver: diskDriver,
        volumeHandle: volume,
        ...(claim.spec.volumeMode === 'Block' ? {} : { fsType: 'ext4' }),
      },
      ...(storageClass.mountOptions && { mountOptions: storageClass.mountOptions }),
      ...(topologies.length > 0 && {
        nodeAffinity: {
          required: {
            nodeSelectorTerms: topologies.map(({ matchLabelExpressions = [] }) => ({
              matchExpressions: matchLabelExpressions.map(({ key, values }) => ({ key, operator: 'In', values })),
            })),
          },
        },
      }),
    },
  };
}

/** Whether the disk should be deleted: its PV was released and has the reclaim policy Delete. */
export function isDisposable({ metadata, spec, status }: PersistentVolume): boolean {
  return (
    metadata.annotations?.[volumeAnnotations.provisionedBy] === diskDriver &&
    spec.persistentVolumeReclaimPolicy === 'Delete' &&
    (status?.phase === 'Released' || status?.phase === 'Failed')
  );
}
