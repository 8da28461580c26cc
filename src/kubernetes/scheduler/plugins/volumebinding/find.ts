// Checks a pod's PVCs against a node. Bound PVs must match it by node affinity, and unbound PVCs need an available PV
// or dynamic provisioning. Upstream: volumebinding/binder.go FindPodVolumes.

import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from '../../../api/generated/types.ts';
import { compareQuantity } from '../../../api/quantity.ts';
import {
  classOf,
  findMatchingVolume,
  hasAnnotation,
  isDelayedBinding,
  isOnDocker,
  keyOf,
  noBlockVolumes,
  noProvisioner,
  requestedStorage,
  storageConflict,
  storageLocationOf,
  volumeAnnotations,
  volumeReaches,
} from '../../../client/index.ts';
import type { VolumeView } from '../../framework/volumes.ts';

export interface SortedClaims {
  bound: PersistentVolumeClaim[];
  /** Unbound, with WaitForFirstConsumer. */
  delayed: PersistentVolumeClaim[];
  /** Waiting for the PersistentVolume controller to bind them. */
  immediate: PersistentVolumeClaim[];
  /** By PV: the storage location that an unassigned one will get from a pod that is already on a node. */
  locations?: ReadonlyMap<string, string>;
}

export function sortClaims(view: VolumeView, claims: readonly PersistentVolumeClaim[]): SortedClaims {
  const sorted: SortedClaims = { bound: [], delayed: [], immediate: [] };
  for (const claim of claims) {
    if (claim.spec.volumeName) {
      if (hasAnnotation(claim, volumeAnnotations.bindCompleted)) sorted.bound.push(claim);
      else sorted.immediate.push(claim);
    } else if (isDelayedBinding(view.storageClass(classOf(claim)))) {
      sorted.delayed.push(claim);
    } else {
      sorted.immediate.push(claim);
    }
  }
  return sorted;
}

/** The static bindings and dynamic provisioning needed on a node. */
export interface Bindings {
  matched: { claim: PersistentVolumeClaim; volume: PersistentVolume }[];
  provisioned: PersistentVolumeClaim[];
}

const conflict = "node(s) didn't match PersistentVolume's node affinity";
const noVolume = "node(s) didn't find available persistent volumes to bind";
const lostVolume = 'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)';

export function findVolumes(
  view: VolumeView,
  { bound, delayed, locations }: SortedClaims,
  node: Node,
): Bindings | { reasons: string[] } {
  const reasons = new Set<string>();
  for (const claim of bound) {
    const volume = view.volumes.get(claim.spec.volumeName ?? '');
    const unreachable =
      volume && storageConflict(volume, storageLocationOf(node), locations?.get(volume.metadata.name));
    if (!volume) reasons.add(lostVolume);
    else if (unreachable) reasons.add(`node(s) ${unreachable}`);
    else if (!volumeReaches(volume, node)) reasons.add(conflict);
  }
  const bindings: Bindings = { matched: [], provisioned: [] };
  const excluded = new Set<string>();
  // Smallest first, leaving large PVs for the PVCs that need them.
  const bySize = [...delayed].sort((a, b) => compareQuantity(requestedStorage(a), requestedStorage(b)));
  const all =
    delayed.length > 0 ? view.volumes.list().filter((volume) => !storageConflict(volume, storageLocationOf(node))) : [];
  for (const claim of bySize) {
    const selectedNode = claim.metadata.annotations?.[volumeAnnotations.selectedNode];
    if (selectedNode !== undefined) {
      if (selectedNode === node.metadata.name) bindings.provisioned.push(claim);
      else reasons.add(noVolume);
      continue;
    }
    const volume = findMatchingVolume(claim, all, { node, excluded, delayed: true });
    if (volume) {
      excluded.add(volume.metadata.name);
      bindings.matched.push({ claim, volume });
    } else if (claim.spec.volumeMode === 'Block' && isOnDocker(node)) {
      reasons.add(`node(s) ${noBlockVolumes}`);
    } else if (canProvision(view.storageClass(classOf(claim)), node)) {
      bindings.provisioned.push(claim);
    } else reasons.add(noVolume);
  }
  return reasons.size > 0 ? { reasons: [...reasons] } : bindings;
}

function canProvision(storageClass: StorageClass | undefined, node: Node): boolean {
  if (!storageClass || storageClass.provisioner === noProvisioner) return false;
  const topologies = storageClass.allowedTopologies ?? [];
  const labels = node.metadata.labels ?? {};
  return (
    topologies.length === 0 ||
    topologies.some(({ matchLabelExpressions = [] }) =>
      matchLabelExpressions.every(({ key, values }) => labels[key] !== undefined && values.includes(labels[key])),
    )
  );
}

/** Whether nothing is left to be written. */
export const isNothing = ({ matched, provisioned }: Bindings): boolean => matched.length + provisioned.length === 0;

export const keysOf = ({ matched, provisioned }: Bindings): string[] =>
  [...matched.map(({ claim }) => claim), ...provisioned].map(keyOf);
