// Provisions and deletes the drivers' volumes, with the Events and annotations of upstream's external-provisioner.
// Disks are thin-provisioned, so provisioning only creates the PersistentVolume.

import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import {
  classOf,
  type Draft,
  fileDriver,
  hasAnnotation,
  isBuiltInDriver,
  isDelayedBinding,
  isShareable,
  requestedStorage,
  volumeAnnotations,
} from '../../client/index.ts';

export const provisionerFinalizer = 'external-provisioner.volume.kubernetes.io/finalizer';
const maxSize = '16Ti';
/** The minimum size of an ext4 file system. */
const minSize = '4Mi';

export const volumeNameFor = ({ metadata }: PersistentVolumeClaim): string => `pvc-${metadata.uid}`;

export function wantsVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  isOurs = isBuiltInDriver,
): boolean {
  const { annotations, deletionTimestamp } = claim.metadata;
  return (
    annotations?.[volumeAnnotations.storageProvisioner] === storageClass.provisioner &&
    !claim.spec.volumeName &&
    !deletionTimestamp &&
    isOurs(storageClass.provisioner) &&
    (!isDelayedBinding(storageClass) || hasAnnotation(claim, volumeAnnotations.selectedNode))
  );
}

/** As on minikube, the default class also serves ReadWriteMany and ReadOnlyMany. A disk cannot, so those are shared. */
export const driverFor = (claim: PersistentVolumeClaim, { provisioner }: StorageClass): string =>
  isShareable(claim) ? fileDriver : provisioner;

/** The reason why the driver cannot provision this PVC, if any. */
export function refusal(claim: PersistentVolumeClaim, storageClass: StorageClass): string | undefined {
  const { selector, volumeMode } = claim.spec;
  if (selector) return 'claim Selector is not supported';
  const isFile = driverFor(claim, storageClass) === fileDriver;
  if (isFile && volumeMode === 'Block')
    return 'rpc error: code = InvalidArgument desc = volumeMode Block is not supported: a shared volume is a file system';
  for (const [name, value] of Object.entries(storageClass.parameters ?? {})) {
    if (name === 'csi.storage.k8s.io/fstype') {
      const only = isFile ? '9p' : 'ext4';
      if (value !== only)
        return `rpc error: code = InvalidArgument desc = fstype ${value} is not supported, only ${only}`;
    } else if (!name.startsWith('csi.storage.k8s.io/'))
      return `rpc error: code = InvalidArgument desc = Invalid parameter key ${name} for CreateVolume`;
  }
  if (compareQuantity(requestedStorage(claim), maxSize) > 0)
    return `rpc error: code = OutOfRange desc = the maximum volume size is ${maxSize}`;
  return undefined;
}

export function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  labels?: Record<string, string>,
): Draft<PersistentVolume> {
  const { namespace, name, uid, resourceVersion } = claim.metadata;
  const volume = volumeNameFor(claim);
  const wanted = requestedStorage(claim);
  const driver = driverFor(claim, storageClass);
  const topologies = storageClass.allowedTopologies ?? [];
  return {
    metadata: {
      name: volume,
      ...(labels && { labels }),
      annotations: { [volumeAnnotations.provisionedBy]: storageClass.provisioner },
      finalizers: [provisionerFinalizer],
    },
    spec: {
      capacity: { storage: compareQuantity(wanted, minSize) < 0 ? minSize : wanted },
      accessModes: claim.spec.accessModes ?? [],
      volumeMode: claim.spec.volumeMode ?? 'Filesystem',
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: classOf(claim),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid, resourceVersion },
      csi: {
        driver,
        volumeHandle: volume,
        ...(claim.spec.volumeMode === 'Block' || driver === fileDriver ? {} : { fsType: 'ext4' }),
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

/** Whether the storage should be deleted: its PV was released and has the reclaim policy Delete. */
export function isDisposable({ metadata, spec, status }: PersistentVolume, isOurs = isBuiltInDriver): boolean {
  return (
    isOurs(metadata.annotations?.[volumeAnnotations.provisionedBy]) &&
    spec.persistentVolumeReclaimPolicy === 'Delete' &&
    (status?.phase === 'Released' || status?.phase === 'Failed')
  );
}
