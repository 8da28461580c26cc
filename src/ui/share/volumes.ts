// The volumes that a shared file can hold, and the objects that bind their claims to them in the other cluster.

import type { StoredData } from '../../cluster/storage/operations.ts';
import type { PersistentVolume } from '../../kubernetes/api/generated/types.ts';
import {
  diskNameOf,
  isBuiltInDriver,
  localPathProvisioner,
} from '../../kubernetes/client/component-helpers/disk-driver.ts';
import { volumeAnnotations } from '../../kubernetes/client/index.ts';
import { idOf, type State } from '../../tools/kubectl/export/changes.ts';
import { inCreationOrder, withoutServerFields } from '../../tools/kubectl/export/objects.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { emptyStep, type Step } from './steps.ts';

export interface OfferedVolume {
  disk: string;
  name: string;
  note: string;
  isDefault: boolean;
  /** A raw block device has no file system whose deleted files could be erased. */
  isRaw?: boolean;
  /** The PersistentVolumes on the disk, and their claims. */
  objects: KubeObject[];
}

const nodeDiskPrefix = 'node-';

function diskOf(volume: PersistentVolume): string | undefined {
  if (isBuiltInDriver(volume.spec.csi?.driver)) return diskNameOf(volume);
  if (volume.metadata.annotations?.[volumeAnnotations.provisionedBy] !== localPathProvisioner) return undefined;
  const [node] = volume.spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values ?? [];
  return `${nodeDiskPrefix}${node}`;
}

/** A volume and a claim that name each other. The volume keeps the annotations with which its provisioner deletes it. */
function boundPair(volume: KubeObject, claim: KubeObject): KubeObject[] {
  const [sharedVolume, sharedClaim] = [withoutServerFields(volume), withoutServerFields(claim)];
  const { name = '', namespace = '' } = claim.metadata;
  const provisioner = volume.metadata.annotations?.[volumeAnnotations.provisionedBy];
  const annotations = {
    ...sharedVolume.metadata.annotations,
    ...(provisioner && { [volumeAnnotations.provisionedBy]: provisioner }),
  };
  return [
    {
      ...sharedVolume,
      metadata: { ...sharedVolume.metadata, annotations },
      spec: { ...sharedVolume.spec, claimRef: { namespace, name } },
    },
    { ...sharedClaim, spec: { ...sharedClaim.spec, volumeName: volume.metadata.name ?? '' } },
  ];
}

/** The claims that have data, except those that an add-on or a pod creates anew. */
function boundClaims({ objects, all }: State) {
  const namespaces = objects.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name);
  const ids = new Set(objects.map(idOf));
  const isShared = (claim: KubeObject) => {
    const { namespace, deletionTimestamp, ownerReferences = [] } = claim.metadata;
    if (deletionTimestamp || ownerReferences.some(({ kind }) => kind === 'Pod')) return false;
    return ids.has(idOf(claim)) || namespace === 'default' || namespaces.includes(namespace);
  };
  const claims = all.filter((object) => object.kind === 'PersistentVolumeClaim' && isShared(object));
  return all
    .filter(({ kind }) => kind === 'PersistentVolume')
    .flatMap((object) => {
      const volume = object as unknown as PersistentVolume;
      const claim = claims.find(({ metadata }) => metadata.uid === volume.spec.claimRef?.uid);
      if (!claim) return [];
      const name = `${claim.metadata.namespace}/${claim.metadata.name}`;
      const isRaw = volume.spec.volumeMode === 'Block';
      return { name, disk: diskOf(volume), isRaw, objects: boundPair(object, claim) };
    });
}

/** Disks that nothing refers to any more, and those of snapshots, are not offered. */
export function offeredVolumes(state: State, { disks, dockerVolumes }: StoredData): OfferedVolume[] {
  const claims = boundClaims(state);
  return disks.flatMap((disk): OfferedVolume | [] => {
    const users = claims.filter((claim) => claim.disk === disk);
    const objects = users.flatMap((claim) => claim.objects);
    const names = users.map(({ name }) => name).join(', ');
    const docker = dockerVolumes.find((volume) => volume.disk === disk);
    if (docker) return { disk, name: docker.name, note: 'Docker volume', isDefault: !docker.anonymous, objects };
    if (users.length > 0 && !disk.startsWith(nodeDiskPrefix)) {
      const isRaw = users.some((claim) => claim.isRaw);
      const note = isRaw ? 'raw block device, which may hold deleted data' : 'PersistentVolumeClaim';
      return { disk, name: names, note, isDefault: !isRaw, isRaw, objects };
    }
    if (!disk.startsWith(nodeDiskPrefix)) return [];
    const note = `all files in its /data, /home, /mnt, /opt, /srv and hostPath directories${names && `, including ${names}`}`;
    return { disk, name: disk.slice(nodeDiskPrefix.length), note, isDefault: false, objects };
  });
}

/** Creates the volumes and claims in the first step, before anything could provision empty ones. */
export function withVolumes([first = emptyStep, ...rest]: readonly Step[], volumes: readonly OfferedVolume[]): Step[] {
  const bound = volumes.flatMap(({ objects }) => objects);
  const isNeeded = ({ kind, metadata }: KubeObject) =>
    kind === 'Namespace' && bound.some((object) => object.metadata.namespace === metadata.name);
  const early = [...rest.flatMap(({ apply }) => apply.filter(isNeeded)), ...bound];
  const ids = new Set(early.map(idOf));
  const others = ({ apply }: Step) => apply.filter((object) => !ids.has(idOf(object)));
  return [
    { ...first, apply: [...early, ...others(first)].sort(inCreationOrder) },
    ...rest.map((step) => ({ ...step, apply: others(step) })),
  ];
}
