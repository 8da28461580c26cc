// Prepares the devices of a pod's ResourceClaims before its containers start. Upstream: pkg/kubelet/cm/dra.
// Invariant: a pod starts only if its claims are reserved for it and each device has a driver on this node.

import { wrapError } from '../../../base/lib/errors.ts';
import type { Pod } from '../../api/generated/types.ts';
import {
  claimNotCreated,
  foreignResourceClaim,
  isReservedFor,
  usedClaim,
} from '../../client/component-helpers/resource-claims.ts';
import { resourceClaims } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { NodeOs } from '../../cri/node-os.ts';

/** Rejects with upstream's error messages. */
export async function prepareDevices(client: RestClient, os: NodeOs, pod: Pod): Promise<void> {
  const all = (pod.spec.resourceClaims ?? []).map((entry) => usedClaim(pod, entry));
  const { resourceClaimName } = pod.status?.extendedResourceClaimStatus ?? {};
  if (resourceClaimName) all.push({ name: resourceClaimName, generated: true });
  for (const used of all) {
    if (!used) throw new Error(claimNotCreated(pod));
    const { name, generated } = used;
    if (name === undefined) continue;
    const key = { namespace: pod.metadata.namespace, name };
    const claim = await client.get(resourceClaims, key).catch(wrapError(`fetch ResourceClaim ${name}`));
    const foreign = generated ? foreignResourceClaim(pod, claim) : undefined;
    if (foreign) throw new Error(foreign);
    if (!isReservedFor(claim, pod))
      throw new Error(
        `pod ${pod.metadata.name} (${pod.metadata.uid}) is not allowed to use ResourceClaim ${name} (${claim.metadata.uid})`,
      );
    for (const { driver } of claim.status?.allocation?.devices?.results ?? [])
      if (!os.hasDeviceDriver?.(driver)) throw new Error(`DRA driver ${driver} is not registered`);
  }
}
