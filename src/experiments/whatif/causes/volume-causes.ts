// How PersistentVolumes kept pods together, or kept a new pod from starting.

import type { Node, PersistentVolumeClaim, Pod, StatefulSet } from '../../../kubernetes/api/generated/types.ts';
import {
  attachableName,
  claimKeysOf,
  isShareable,
  keyOf as namespacedName,
  persistentVolumeClaims,
  persistentVolumes,
  volumeReaches,
} from '../../../kubernetes/client/index.ts';
import type { Cause, DecidingField } from './cause.ts';
import type { PodHistory } from './history.ts';
import { fieldOf, isOnLostNode, noticeableMs, remains, type Subject, workloadField } from './subject.ts';

function claimsOf({ evidence }: Subject, pod: Pod): PersistentVolumeClaim[] {
  const keys = claimKeysOf(pod);
  if (keys.length === 0) return [];
  return evidence.world.all(persistentVolumeClaims).filter((claim) => keys.includes(namespacedName(claim)));
}

const volumeOf = ({ evidence }: Subject, claim: PersistentVolumeClaim) =>
  evidence.world.all(persistentVolumes).find(({ metadata }) => metadata.name === claim.spec.volumeName);

const uses = ({ pod }: PodHistory, claim: PersistentVolumeClaim) => claimKeysOf(pod).includes(namespacedName(claim));

/** A StatefulSet's claims are edited in its template. `path` is relative to the claim's spec. */
function claimField(subject: Subject, pod: Pod, claim: PersistentVolumeClaim, path: string): DecidingField {
  const { namespace, name } = claim.metadata;
  const templates = (subject.object as StatefulSet).spec.volumeClaimTemplates ?? [];
  const index = templates.findIndex(({ metadata }) => `${metadata?.name}-${pod.metadata.name}` === name);
  if (index >= 0) return workloadField(subject, `spec.volumeClaimTemplates[${index}].spec.${path}`);
  return fieldOf({ kind: 'PersistentVolumeClaim', namespace, name }, claim, `spec.${path}`);
}

/** A volume for one node that all of `pods` mount. */
export function sharedVolumeCause(subject: Subject, pods: readonly PodHistory[]): Cause | undefined {
  const { pod } = pods[0]!;
  const claim = claimsOf(subject, pod).find((each) => !isShareable(each) && pods.every((other) => uses(other, each)));
  return claim && { type: 'sharedVolume', ...claimField(subject, pod, claim, 'accessModes') };
}

function heldCause(subject: Subject, waiting: PodHistory, holder: PodHistory, claim: PersistentVolumeClaim): Cause {
  const accessModes = claimField(subject, waiting.pod, claim, 'accessModes');
  if (isOnLostNode(subject, holder)) {
    return { type: 'volumeOnLostNode', isPodGone: holder.goneAt !== undefined, ...accessModes };
  }
  const isOwnSuccessor = subject.isRolledOut && subject.oldPods.includes(holder);
  if (!isOwnSuccessor || subject.name.kind !== 'Deployment') return { type: 'volumeHeldByOtherPod', ...accessModes };
  return { type: 'volumeHeldByOldPod', claim: claim.metadata.name, ...workloadField(subject, 'spec.strategy.type') };
}

/** Why a pod that had a node waited for its volume. */
export function attachmentCause(subject: Subject, waiting: PodHistory): Cause | undefined {
  const { scheduledAt, runningAt = Number.POSITIVE_INFINITY, pod } = waiting;
  if (scheduledAt === undefined || runningAt - scheduledAt < noticeableMs) return undefined;
  for (const claim of claimsOf(subject, pod)) {
    const volume = volumeOf(subject, claim);
    if (!volume || !attachableName(volume) || isShareable(volume)) continue;
    const holder = subject.evidence.history.pods.find((other) => {
      if (other.runningAt === undefined || other.pod.spec.nodeName === pod.spec.nodeName) return false;
      const neverReleases = isOnLostNode(subject, other) || (remains(other) && waiting.runningAt === undefined);
      return neverReleases && uses(other, claim);
    });
    if (holder) return heldCause(subject, waiting, holder, claim);
  }
  return undefined;
}

/** For a rejection by the plugin VolumeRestrictions. */
export function singlePodVolumeCause(subject: Subject, waiting: PodHistory): Cause | undefined {
  const claim = claimsOf(subject, waiting.pod).find(({ spec }) => spec.accessModes?.includes('ReadWriteOncePod'));
  if (!claim) return undefined;
  const holder = subject.evidence.history.pods.find(
    (other) => other.scheduledAt !== undefined && other.goneAt === undefined && uses(other, claim),
  );
  return holder && heldCause(subject, waiting, holder, claim);
}

/** For a rejection by the plugins VolumeBinding and VolumeZone. */
export function bindingCause(subject: Subject, { pod }: PodHistory, rejected: readonly Node[]): Cause | undefined {
  for (const claim of claimsOf(subject, pod)) {
    const volume = volumeOf(subject, claim);
    const storageClass = claimField(subject, pod, claim, 'storageClassName');
    if (!volume) return { type: 'unboundClaim', ...storageClass };
    if (rejected.some((node) => volumeReaches(volume, node))) continue;

    // A provisioned volume has a generated name, and its node affinity comes from its class.
    const { name } = volume.metadata;
    const isProvisioned = name.startsWith('pvc-');
    const field = isProvisioned
      ? storageClass
      : fieldOf({ kind: 'PersistentVolume', name }, volume, 'spec.nodeAffinity');
    return { type: 'volumeNodeAffinity', ...field };
  }
  return undefined;
}

export const hasSingleNodeVolume = (subject: Subject, { pod }: PodHistory): boolean =>
  claimsOf(subject, pod).some((claim) => !isShareable(claim));
