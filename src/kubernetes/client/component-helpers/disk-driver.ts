// Definitions shared by the built-in storage drivers' controllers (provision, attach, resize) and kubelet plugin.

import type { PersistentVolume, PersistentVolumeClaim } from '../../api/generated/types.ts';

/** The CSIDriver's name, and the provisioner of the StorageClass `standard`. */
export const diskDriver = 'disk.csi.drydock.dev';

/** The driver of shared volumes, which need no attaching, and the provisioner of the StorageClass `shared`. */
export const fileDriver = 'file.csi.drydock.dev';

/** The provisioner of the StorageClass `local-path`, whose volumes are directories on one node. */
export const localPathProvisioner = 'rancher.io/local-path';

export const isBuiltInDriver = (name: string | undefined): boolean => name === diskDriver || name === fileDriver;

/** The block device that stores a volume. The prefix keeps one driver from formatting the other's data. */
export const diskNameOf = ({ spec: { csi } }: { spec: PersistentVolume['spec'] }): string =>
  `${csi?.driver === fileDriver ? 'shared-' : ''}${csi?.volumeHandle ?? ''}`;

/** Disks that one node can have attached. */
export const disksPerNode = 16;

/**
 * How node.status names an attachable volume: "kubernetes.io/csi/<driver>^<handle>". Undefined if it needs no
 * attachment.
 */
export function attachableName({ spec }: PersistentVolume): string | undefined {
  return spec.csi && `kubernetes.io/csi/${spec.csi.driver}^${spec.csi.volumeHandle}`;
}

/** Whether it has an access mode for several nodes at once. */
export const isShareable = ({ spec }: PersistentVolume | PersistentVolumeClaim): boolean =>
  (spec.accessModes ?? []).some((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany');

/** The PVC condition while an expanded volume awaits file system expansion. */
export const resizePending = 'FileSystemResizePending';

export const awaitsNodeExpansion = ({ status }: PersistentVolumeClaim): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === resizePending && value === 'True') ?? false;
