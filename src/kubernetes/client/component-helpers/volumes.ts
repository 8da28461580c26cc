// Matches PVs to PVCs, for the binder, the scheduler and the provisioner. Upstream:
// k8s.io/component-helpers/storage/volume.

import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
  Volume,
} from '../../api/generated/types.ts';
import { compareQuantity } from '../../api/quantity.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { getControllerOf } from '../controller/owner-references.ts';
import { nodeSelectorMatches } from './node-affinity.ts';

export const volumeAnnotations = {
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
  selectedNode: 'volume.kubernetes.io/selected-node',
  storageProvisioner: 'volume.kubernetes.io/storage-provisioner',
  betaStorageProvisioner: 'volume.beta.kubernetes.io/storage-provisioner',
  betaStorageClass: 'volume.beta.kubernetes.io/storage-class',
  defaultClass: 'storageclass.kubernetes.io/is-default-class',
} as const;

/** The provisioner of classes with statically provisioned volumes. */
export const noProvisioner = 'kubernetes.io/no-provisioner';

export const hasAnnotation = ({ metadata }: PersistentVolume | PersistentVolumeClaim, name: string): boolean =>
  metadata.annotations?.[name] !== undefined;

/** The class's name; '' if it has none. */
export const classOf = ({ metadata, spec }: PersistentVolume | PersistentVolumeClaim): string =>
  metadata.annotations?.[volumeAnnotations.betaStorageClass] ?? spec.storageClassName ?? '';

/** Whether the PVC specifies a class, even the empty one. */
export const namesClass = (claim: PersistentVolumeClaim): boolean =>
  hasAnnotation(claim, volumeAnnotations.betaStorageClass) || claim.spec.storageClassName !== undefined;

export const requestedStorage = ({ spec }: PersistentVolumeClaim): string =>
  spec.resources?.requests?.['storage'] ?? '0';

export const isDelayedBinding = (storageClass: StorageClass | undefined): boolean =>
  storageClass?.volumeBindingMode === 'WaitForFirstConsumer';

/** Whether the volume's claimRef refers to this PVC. A pre-bound claimRef without a UID matches by name. */
export function isBoundTo({ spec }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { claimRef } = spec;
  return (
    claimRef !== undefined &&
    claimRef.name === metadata.name &&
    claimRef.namespace === metadata.namespace &&
    (!claimRef.uid || claimRef.uid === metadata.uid)
  );
}

/** Whether pods on the node can use the volume. */
export function volumeReaches({ spec }: PersistentVolume, node: Node): boolean {
  const required = spec.nodeAffinity?.required;
  return required === undefined || nodeSelectorMatches(required, node);
}

const modeOf = ({ spec }: PersistentVolume | PersistentVolumeClaim) => spec.volumeMode ?? 'Filesystem';
const attributesOf = ({ spec }: PersistentVolume | PersistentVolumeClaim) => spec.volumeAttributesClassName ?? '';

export const offersModes = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  (claim.spec.accessModes ?? []).every((mode) => volume.spec.accessModes?.includes(mode));

/** Why the volume that a PVC requests by name does not satisfy it. */
export function mismatch(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  if (compareQuantity(volume.spec.capacity?.['storage'] ?? '0', requestedStorage(claim)) < 0)
    return 'requested PV is too small';
  if (classOf(volume) !== classOf(claim)) return 'storageClassName does not match';
  if (modeOf(volume) !== modeOf(claim)) return 'incompatible volumeMode';
  if (!offersModes(volume, claim)) return 'incompatible accessMode';
  return undefined;
}

export interface MatchOptions {
  /**
   * Matches only volumes accessible from this node. The binder omits it, and leaves delayed binding to the scheduler.
   */
  node?: Node;
  /** Names of volumes reserved for other PVCs. */
  excluded?: ReadonlySet<string>;
  delayed?: boolean;
}

/** The volume pre-bound to this PVC, or else the available match with the fewest access modes, then the smallest. */
export function findMatchingVolume(
  claim: PersistentVolumeClaim,
  volumes: readonly PersistentVolume[],
  { node, excluded, delayed = false }: MatchOptions = {},
): PersistentVolume | undefined {
  const selector = claim.spec.selector ? labelSelectorAsSelector(claim.spec.selector) : undefined;
  const wanted = requestedStorage(claim);
  const wantedClass = classOf(claim);
  let best: PersistentVolume | undefined;
  for (const volume of volumes) {
    const { metadata, spec, status } = volume;
    if (spec.claimRef && !isBoundTo(volume, claim)) continue;
    if (excluded?.has(metadata.name) || metadata.deletionTimestamp) continue;
    if (modeOf(volume) !== modeOf(claim) || !offersModes(volume, claim)) continue;
    if (attributesOf(volume) !== attributesOf(claim)) continue;
    const size = spec.capacity?.['storage'] ?? '0';
    if (compareQuantity(size, wanted) < 0) continue;
    const isAccessible = node === undefined || volumeReaches(volume, node);
    if (spec.claimRef) {
      if (!isAccessible) return undefined;
      return volume;
    }
    if (!isAccessible || (node === undefined && delayed) || status?.phase !== 'Available') continue;
    if (classOf(volume) !== wantedClass || (selector && !selectorMatches(selector, metadata.labels))) continue;
    if (!best || isCloser(volume, best)) best = volume;
  }
  return best;
}

/** Whether `a` has fewer access modes than `b`, or as many and a smaller capacity. */
function isCloser(a: PersistentVolume, b: PersistentVolume): boolean {
  const modes = (a.spec.accessModes?.length ?? 0) - (b.spec.accessModes?.length ?? 0);
  return (
    modes < 0 ||
    (modes === 0 && compareQuantity(a.spec.capacity?.['storage'] ?? '0', b.spec.capacity?.['storage'] ?? '0') < 0)
  );
}

/** The name of the PVC that a pod's volume references, or that is generated for a generic ephemeral volume. */
export function claimNameOf(pod: Pod, volume: Volume): string | undefined {
  return volume.persistentVolumeClaim?.claimName ?? (volume.ephemeral && `${pod.metadata.name}-${volume.name}`);
}

/** "namespace/name" of every claim that the pod uses. */
export const claimKeysOf = (pod: Pod): string[] =>
  (pod.spec.volumes ?? []).flatMap((volume) => {
    const name = claimNameOf(pod, volume);
    return name === undefined ? [] : [`${pod.metadata.namespace}/${name}`];
  });

/** An error message if the pod does not own the PVC of its generic ephemeral volume. */
export function foreignClaim(pod: Pod, volume: Volume, claim: PersistentVolumeClaim): string | undefined {
  if (!volume.ephemeral || getControllerOf(claim.metadata)?.uid === pod.metadata.uid) return undefined;
  return `PVC ${claim.metadata.namespace}/${claim.metadata.name} was not created for pod ${pod.metadata.namespace}/${pod.metadata.name} (pod is not owner)`;
}
