// Where a volume's data is stored: in the browser, or on one Docker engine. A PersistentVolume can be mounted only on
// the nodes with the same value of a topology label, as with zones. Nodes and volumes in the browser have no such
// label, which includes all CSI volumes of earlier releases. PVs carry a label because their nodeAffinity is immutable,
// and may be in use for allowedTopologies before the first pod decides the location.

import type { Node, PersistentVolume, Pod } from '../../api/generated/types.ts';
import { isBuiltInDriver, localPathProvisioner } from './disk-driver.ts';
import { claimNameOf, volumeAnnotations } from './volumes.ts';

export const storageLabel = 'topology.drydock.dev/storage';

/** The location of a volume that no pod has used. It gets that of the first pod's node. */
export const unassignedLocation = 'unassigned';

/** The location of objects without the label. */
export const browserLocation = 'browser';

/** On a PV: the name of its Docker volume, from when that is created until it is removed. */
export const dockerVolumeAnnotation = 'drydock.dev/docker-volume';

export const storageLocationOf = ({ metadata }: Node | PersistentVolume): string =>
  metadata.labels?.[storageLabel] ?? browserLocation;

export function isOnDocker(object: Node | PersistentVolume): boolean {
  const location = storageLocationOf(object);
  return location !== browserLocation && location !== unassignedLocation;
}

/** Whether the pod has a volume with the PV's claim. */
export const usesVolume = (pod: Pod, { spec: { claimRef } }: PersistentVolume): boolean =>
  claimRef !== undefined &&
  claimRef.namespace === pod.metadata.namespace &&
  (pod.spec.volumes ?? []).some((volume) => claimNameOf(pod, volume) === claimRef.name);

const provisionerOf = ({ metadata }: PersistentVolume) => metadata.annotations?.[volumeAnnotations.provisionedBy];

/**
 * Other PVs, such as a user's hostPath, mean the same path on whichever node mounts them. That includes local-path
 * volumes without the label, because earlier releases also created them on Docker nodes.
 */
const hasLocation = (volume: PersistentVolume) =>
  isBuiltInDriver(volume.spec.csi?.driver) || (provisionerOf(volume) === localPathProvisioner && isOnDocker(volume));

/** A PV that a user wrote counts as being in the browser, although it may have no data yet. */
export const isUnlabelledStaticVolume = (volume: PersistentVolume): boolean =>
  !provisionerOf(volume) && !volume.metadata.labels?.[storageLabel];

export const noBlockVolumes = 'cannot use volumeMode Block, which Docker nodes lack';

/** Why a node at this location cannot mount a volume, worded to follow "node(s)". Undefined if it can. */
export function storageConflict(
  volume: PersistentVolume,
  nodeLocation: string,
  location = storageLocationOf(volume),
): string | undefined {
  if (!hasLocation(volume)) return undefined;
  const isDockerNode = nodeLocation !== browserLocation;
  if (isDockerNode && volume.spec.volumeMode === 'Block') return noBlockVolumes;
  if (location === nodeLocation || location === unassignedLocation) return undefined;
  if (isUnlabelledStaticVolume(volume) && location === browserLocation)
    return `cannot use a static PersistentVolume without the label ${storageLabel}=${unassignedLocation}`;
  const engine = isDockerNode ? 'on another Docker engine, or belongs to another sandbox' : 'on a Docker engine';
  return `cannot reach the PersistentVolume's data, which is ${location === browserLocation ? 'in the browser' : engine}`;
}
