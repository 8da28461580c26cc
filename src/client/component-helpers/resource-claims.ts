// Which ResourceClaims a pod uses, and whom a claim is for: what the claim controller, the scheduler and the kubelet must agree on. Upstream:
// k8s.io/dynamic-resource-allocation/resourceclaim.

import type { Pod, PodResourceClaim, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import { keyOf } from '../cache/keys.ts';
import { isControlledBy } from '../controller/owner-references.ts';

/** Keeps a claim while it has devices. */
export const claimFinalizer = 'resource.kubernetes.io/delete-protection';

export interface UsedClaim {
  /** Undefined: it was found that none is needed. */
  name: string | undefined;
  /** Made from a template, for this pod alone. */
  generated: boolean;
}

/** What an entry of spec.resourceClaims stands for; undefined while its claim is still to be made. */
export function usedClaim({ status }: Pod, { name, resourceClaimName }: PodResourceClaim): UsedClaim | undefined {
  if (resourceClaimName !== undefined) return { name: resourceClaimName, generated: false };
  const made = status?.resourceClaimStatuses?.find((each) => each.name === name);
  return made && { name: made.resourceClaimName, generated: true };
}

export const claimNotCreated = (pod: Pod): string => `Pod ${keyOf(pod)}: ResourceClaim not created yet`;

/** Why a claim that should have been made for the pod is not its own. */
export const foreignResourceClaim = (pod: Pod, claim: ResourceV1ResourceClaim): string | undefined =>
  isControlledBy(claim.metadata, pod)
    ? undefined
    : `ResourceClaim ${keyOf(claim)} was not created for Pod ${keyOf(pod)} (Pod is not owner)`;

export const isReservedFor = ({ status }: ResourceV1ResourceClaim, { metadata }: Pod): boolean =>
  status?.reservedFor?.some(({ uid }) => uid === metadata.uid) ?? false;

/** How a claim's status.reservedFor names a pod. */
export const asConsumer = ({ metadata: { name, uid = '' } }: Pod) => ({ resource: 'pods', name, uid });
