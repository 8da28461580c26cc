// Compares a PersistentVolumeClaim with the PersistentVolumes that it could be bound to, as the binder does.

import type { PersistentVolume, PersistentVolumeClaim } from '../../../kubernetes/api/generated/types.ts';
import { compareQuantity } from '../../../kubernetes/api/quantity.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import {
  classOf,
  isBoundTo,
  offersModes,
  requestedStorage,
} from '../../../kubernetes/client/component-helpers/volumes.ts';
import { code, formatList } from '../../explanation.ts';
import { field } from '../../observation.ts';

/** The words for each field in which a volume can differ from a claim. They follow the volume's name. */
const differences = {
  'status.phase': () => 'is Released and still has the claimRef of a deleted PVC',
  'spec.claimRef': (owner: string) => `belongs to the PVC ${owner} (a volume binds to one PVC only)`,
  'spec.storageClassName': (has: string, wanted: string) => `has the storageClassName "${has}", not "${wanted}"`,
  'spec.capacity.storage': (has: string, wanted: string) => `has ${has}, less than the requested ${wanted}`,
  'spec.accessModes': (has: string, wanted: string) => `offers ${has}, not ${wanted}`,
  'spec.volumeMode': (has: string) => `has the volumeMode ${has}`,
  'metadata.labels': () => "lacks the labels in the PVC's selector",
};

type Mismatch = [path: keyof typeof differences, has: string, wanted?: string];

export interface ComparedVolume {
  name: string;
  mismatches: Mismatch[];
}

function mismatchesOf(volume: PersistentVolume, claim: PersistentVolumeClaim): Mismatch[] {
  const { claimRef, capacity, accessModes = [], volumeMode = '' } = volume.spec;
  const size = capacity?.['storage'] ?? '0';
  const found: Mismatch[] = [];
  if (claimRef && !isBoundTo(volume, claim)) {
    const isReleased = volume.status?.phase === 'Released';
    found.push(isReleased ? ['status.phase', 'Released'] : ['spec.claimRef', `${claimRef.namespace}/${claimRef.name}`]);
  }
  if (classOf(volume) !== classOf(claim)) found.push(['spec.storageClassName', classOf(volume), classOf(claim)]);
  const requested = requestedStorage(claim);
  if (compareQuantity(size, requested) < 0) found.push(['spec.capacity.storage', String(size), String(requested)]);
  if (!offersModes(volume, claim)) {
    found.push(['spec.accessModes', formatList(accessModes), formatList(claim.spec.accessModes ?? [])]);
  }
  if (volume.spec.volumeMode !== claim.spec.volumeMode) found.push(['spec.volumeMode', volumeMode]);
  if (!claim.spec.volumeName && !matches(claim.spec.selector, volume.metadata.labels)) {
    found.push(['metadata.labels', JSON.stringify(volume.metadata.labels ?? {})]);
  }
  return found;
}

export const isMatch = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  mismatchesOf(volume, claim).length === 0;

/** Another class counts as this many further mismatches. */
const otherClassPenalty = 1.5;
const maxCompared = 3;

/** The closest volumes that do not match. */
export function compareVolumes(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): ComparedVolume[] {
  const distance = (volume: PersistentVolume) =>
    mismatchesOf(volume, claim).length + (classOf(volume) === classOf(claim) ? 0 : otherClassPenalty);
  return volumes
    .toSorted((a, b) => distance(a) - distance(b))
    .slice(0, maxCompared)
    .map((volume) => ({ name: volume.metadata.name, mismatches: mismatchesOf(volume, claim) }))
    .filter(({ mismatches }) => mismatches.length > 0);
}

export const differingFields = ({ name, mismatches }: ComparedVolume) =>
  mismatches.map(([path, has]) => field({ kind: 'PersistentVolume', name }, path, has));

export function describeComparison({ name, mismatches }: ComparedVolume): string {
  const clauses = mismatches.map(([path, has, wanted = '']) => differences[path](has, wanted));
  return `The PersistentVolume ${code(name)} ${formatList(clauses)}.`;
}

/** Why the available volumes were not used, as sentences. */
export function unusedVolumes(claim: PersistentVolumeClaim, volumes: readonly PersistentVolume[]): string[] {
  const available = volumes.filter(({ status }) => status?.phase === 'Available');
  return compareVolumes(claim, available).map(describeComparison);
}
