// Resolves containers' mounts to the storage behind them, to tell which containers share files.

import { cleanPath } from '../../../base/files/path.ts';
import type { Container, PersistentVolume, Pod, Volume, VolumeMount } from '../../../kubernetes/api/generated/types.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { field } from '../../observation.ts';
import { containerPath } from '../pods/pod-fields.ts';
import type { VolumeUse } from './data-causes.ts';

export interface DataMount {
  pod: Pod;
  container: string;
  volume: Volume;
  /** The mount path in the container. */
  path: string;
  /** Identifies the directory across the cluster. */
  location: string;
  /** The directory on the node, for a hostPath volume or PersistentVolume. */
  hostPath: string | undefined;
  writable: boolean;
}

export const claimOf = ({ volume }: DataMount) => volume.persistentVolumeClaim?.claimName;

export const useOf = (mount: DataMount): VolumeUse => ({
  pod: keyOf(mount.pod),
  volume: mount.volume.name,
  claim: claimOf(mount),
});

export const sharingOf = (own: DataMount, other: DataMount) => ({ own: useOf(own), other: useOf(other) });

export const volumeField = (pod: Pod, { name, ...source }: Volume) => field(pod, `spec.volumes[${name}]`, source);

export const mountField = ({ pod, container, volume, path }: DataMount) =>
  field(pod, `${containerPath(pod, { name: container })}.volumeMounts[${volume.name}].mountPath`, path);

const isRunning = ({ pod: { status }, container }: DataMount): boolean =>
  [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].some(
    ({ name, state }) => name === container && state?.running,
  );

async function resolve(
  reader: ClusterReader,
  pod: Pod,
  container: Container,
  mount: VolumeMount,
): Promise<DataMount[]> {
  const { namespace, uid } = pod.metadata;
  const volume = pod.spec.volumes?.find(({ name }) => name === mount.name);
  const claim = volume?.persistentVolumeClaim;
  if (!volume || !(claim || volume.hostPath)) return [];
  const bound =
    claim &&
    (await reader.list<PersistentVolume>('PersistentVolume')).find(
      ({ spec: { claimRef }, status }) =>
        status?.phase === 'Bound' && claimRef?.name === claim.claimName && claimRef.namespace === namespace,
    );
  const hostPath = (volume.hostPath ?? bound?.spec.hostPath)?.path;
  const root = hostPath ? `node/${pod.spec.nodeName}/${hostPath}` : `pvc/${namespace}/${claim?.claimName}`;

  // A subPathExpr is assumed to differ between pods, which is its purpose.
  const subPath = mount.subPathExpr ? `${uid}/${mount.subPathExpr}` : (mount.subPath ?? '');
  return [
    {
      pod,
      container: container.name,
      volume,
      path: cleanPath(`/${mount.mountPath}`),
      location: cleanPath(`/${root}/${subPath}`),
      hostPath,
      writable: !mount.readOnly && !claim?.readOnly,
    },
  ];
}

/** The pods' mounts of PVCs and hostPaths. */
export async function dataMounts(reader: ClusterReader, pods: readonly Pod[]): Promise<DataMount[]> {
  const mounts = pods.flatMap((pod) =>
    [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap((container) =>
      (container.volumeMounts ?? []).map((mount) => resolve(reader, pod, container, mount)),
    ),
  );
  return (await Promise.all(mounts)).flat();
}

/** The mounts of a PVC by pods that have not finished. */
export async function claimMounts(reader: ClusterReader, namespace: string | undefined, claim: string) {
  const pods = (await reader.list<Pod>('Pod', namespace)).filter(
    ({ status }) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed',
  );
  return (await dataMounts(reader, pods)).filter((mount) => claimOf(mount) === claim);
}

/** A running container of another pod that can write to the same directory. */
export async function otherWriter(reader: ClusterReader, own: DataMount): Promise<DataMount | undefined> {
  const pods = await reader.list<Pod>('Pod', own.hostPath ? undefined : own.pod.metadata.namespace);
  const others = pods.filter(({ metadata }) => metadata.uid !== own.pod.metadata.uid);
  const mounts = await dataMounts(reader, others);
  return mounts.find((each) => each.location === own.location && each.writable && isRunning(each));
}
