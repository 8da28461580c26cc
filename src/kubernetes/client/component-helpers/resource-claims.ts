// ResourceClaim helpers shared by the claim controller, the scheduler and the kubelet. Upstream:
// k8s.io/dynamic-resource-allocation/resourceclaim.

import type { Pod, PodResourceClaim, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import { keyOf } from '../cache/keys.ts';
import { isControlledBy } from '../controller/owner-references.ts';

/** Blocks deletion while the claim has allocated devices. */
export const claimFinalizer = 'resource.kubernetes.io/delete-protection';

export interface UsedClaim {
  /** Undefined if no claim is needed. */
  name: string | undefined;
  /** Generated from a template for this pod. */
  generated: boolean;
}

/** Resolves an entry of spec.resourceClaims. Undefined until its claim has been created. */
export function usedClaim({ status }: Pod, { name, resourceClaimName }: PodResourceClaim): UsedClaim | undefined {
  if (resourceClaimName !== undefined) return { name: resourceClaimName, generated: false };
  const claimStatus = status?.resourceClaimStatuses?.find((each) => each.name === name);
  return claimStatus && { name: claimStatus.resourceClaimName, generated: true };
}

export const claimNotCreated = (pod: Pod): string => `Pod ${keyOf(pod)}: ResourceClaim not created yet`;

/** An error message if the pod does not own its generated claim. */
export const foreignResourceClaim = (pod: Pod, claim: ResourceV1ResourceClaim): string | undefined =>
  isControlledBy(claim.metadata, pod)
    ? undefined
    : `ResourceClaim ${keyOf(claim)} was not created for Pod ${keyOf(pod)} (Pod is not owner)`;

export const isReservedFor = ({ status }: ResourceV1ResourceClaim, { metadata }: Pod): boolean =>
  status?.reservedFor?.some(({ uid }) => uid === metadata.uid) ?? false;

/** How a claim's status.reservedFor names a pod. */
export const asConsumer = ({ metadata: { name, uid = '' } }: Pod) => ({ resource: 'pods', name, uid });
