// The volume plugins' view of PVCs and PVs. Upstream: the informers and assume caches of plugins/volumebinding.

import type { CSINode, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from '../../api/generated/types.ts';
import type { KubernetesObject } from '../../client/index.ts';
import { claimNameOf, foreignClaim } from '../../client/index.ts';

/** An informer cache overlaid with assumed changes that the watch has not yet confirmed. */
export interface Assumable<T extends KubernetesObject> {
  get(key: string): T | undefined;
  list(): T[];
  assume(object: T): void;
  restore(key: string): void;
}

export interface VolumeView {
  readonly claims: Assumable<PersistentVolumeClaim>;
  readonly volumes: Assumable<PersistentVolume>;
  storageClass(name: string): StorageClass | undefined;
  csiNode(name: string): CSINode | undefined;
  /** Returns an unsubscribe function. */
  onClaimChange(callback: () => void): () => void;
}

/** A pod's PVC, or why it cannot be used. */
export type PodClaim = { claim: PersistentVolumeClaim } | { problem: string };

/** The PVCs of a pod's volumes, in order. */
export function podClaims(view: VolumeView, pod: Pod): PodClaim[] {
  return (pod.spec.volumes ?? []).flatMap((volume): PodClaim[] => {
    const name = claimNameOf(pod, volume);
    if (name === undefined) return [];
    const claim = view.claims.get(`${pod.metadata.namespace}/${name}`);
    if (!claim)
      return [
        {
          problem: volume.ephemeral
            ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
            : `persistentvolumeclaim "${name}" not found`,
        },
      ];
    if (claim.status?.phase === 'Lost')
      return [
        {
          problem: `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec.volumeName ?? ''}"`,
        },
      ];
    if (claim.metadata.deletionTimestamp) return [{ problem: `persistentvolumeclaim "${name}" is being deleted` }];
    const foreign = foreignClaim(pod, volume, claim);
    return [foreign ? { problem: foreign } : { claim }];
  });
}

/** Skips unusable PVCs, which VolumeBinding reports. */
export const usableClaims = (view: VolumeView, pod: Pod): PersistentVolumeClaim[] =>
  podClaims(view, pod).flatMap((each) => ('claim' in each ? [each.claim] : []));
