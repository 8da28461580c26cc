// The plugin's API writes. Upstream: dynamicresources.go bindClaim, Unreserve and PostFilter.

import { type Clock, rfc3339 } from '../../../../base/env/clock.ts';
import type { TraceContext } from '../../../../base/env/trace.ts';
import type {
  AllocationResult,
  ContainerExtendedResourceRequest,
  Pod,
  ResourceV1ResourceClaim,
} from '../../../api/generated/types.ts';
import {
  asConsumer,
  claimFinalizer,
  isConflict,
  keyOf,
  newControllerRef,
  pods,
  type RestClient,
  resourceClaims,
  type SeriesRecorder,
} from '../../../client/index.ts';

export interface ClaimWrites {
  /** Writes the allocation, if given, and reserves the claim for the pod. */
  reserveClaim(
    claim: ResourceV1ResourceClaim,
    pod: Pod,
    allocation: AllocationResult | undefined,
  ): Promise<ResourceV1ResourceClaim>;
  /** Creates and allocates the claim for extended resources, and records it in the pod's status. */
  makeClaim(
    claim: ResourceV1ResourceClaim,
    pod: Pod,
    allocation: AllocationResult,
    requests: readonly ContainerExtendedResourceRequest[],
  ): Promise<ResourceV1ResourceClaim>;
  /** Unreserves and deletes a claim created by `makeClaim`. */
  dropClaim(claim: ResourceV1ResourceClaim, pod: Pod): Promise<unknown>;
  /** Removes the pod from status.reservedFor. */
  unreserveClaim(claim: ResourceV1ResourceClaim, pod: Pod): Promise<unknown>;
  /** Clears the allocation of an unused claim. */
  deallocateClaim(claim: ResourceV1ResourceClaim, pod: Pod): Promise<unknown>;
  /** Records a BindingConditionsPending event. */
  recordBindingConditions(pod: Pod, nodeName: string): void;
}

export interface ClaimWritesOptions {
  client: RestClient;
  clock: Clock;
  recorder: SeriesRecorder;
  traceOf(pod: Pod): TraceContext | undefined;
}

const maxAttempts = 5;

export function claimWrites({ client, clock, recorder, traceOf }: ClaimWritesOptions): ClaimWrites {
  async function reserve(claim: ResourceV1ResourceClaim, pod: Pod, chosen: AllocationResult | undefined) {
    const options = { trace: traceOf(pod) };
    if (claim.metadata.deletionTimestamp) throw new Error(`claim ${keyOf(claim)} got deleted in the meantime`);
    if (chosen && claim.status?.allocation)
      throw new Error(`claim ${keyOf(claim)} got allocated elsewhere in the meantime`);
    let current = claim;
    const { finalizers = [] } = claim.metadata;
    if (chosen && !finalizers.includes(claimFinalizer)) {
      const metadata = { ...claim.metadata, finalizers: [...finalizers, claimFinalizer] };
      current = await client.update(resourceClaims, { ...claim, metadata }, options);
    }
    const allocation = chosen
      ? { ...chosen, allocationTimestamp: rfc3339(clock.now()) }
      : (current.status?.allocation as AllocationResult);
    const reservedFor = [...(current.status?.reservedFor ?? []), asConsumer(pod)];
    const status = { ...current.status, allocation, reservedFor };
    return client.updateStatus(resourceClaims, { ...current, status }, options);
  }
  const unreserve: ClaimWrites['unreserveClaim'] = (claim, pod) => {
    const reservedFor = [{ $patch: 'delete', uid: pod.metadata.uid }];
    const patch = { metadata: { uid: claim.metadata.uid }, status: { reservedFor } };
    const options = { subresource: 'status', trace: traceOf(pod) };
    return client.patch(resourceClaims, claim.metadata, 'application/strategic-merge-patch+json', patch, options);
  };
  const drop: ClaimWrites['dropClaim'] = async (claim, pod) => {
    await unreserve(claim, pod);
    await client.delete(resourceClaims, claim.metadata, {}, { trace: traceOf(pod) });
  };
  return {
    async makeClaim({ spec }, pod, allocation, requests) {
      const options = { trace: traceOf(pod) };
      const { name, namespace } = pod.metadata;
      const metadata = {
        generateName: `${name}-extended-resources-`,
        namespace,
        annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
        ownerReferences: [newControllerRef(pod, pods)],
      };
      const created = await client.create(resourceClaims, { metadata, spec }, options);
      const requestMappings = requests.map(({ containerName, resourceName, requestName }) => ({
        containerName,
        resourceName,
        requestName,
      }));
      const status = {
        extendedResourceClaimStatus: { requestMappings, resourceClaimName: created.metadata.name },
      };
      const type = 'application/merge-patch+json';
      try {
        const reserved = await reserve(created, pod, allocation);
        await client.patch(pods, pod.metadata, type, { status }, { subresource: 'status', ...options });
        return reserved;
      } catch (error) {
        // Free the devices for the claim that the next attempt creates.
        await drop(created, pod).catch(() => {});
        throw error;
      }
    },
    dropClaim: drop,
    async reserveClaim(claim, pod, allocation) {
      let current = claim;
      for (let attempt = 1; ; attempt++)
        try {
          return await reserve(current, pod, allocation);
        } catch (error) {
          if (!isConflict(error) || attempt === maxAttempts) throw error;
          current = await client.get(resourceClaims, claim.metadata);
        }
    },
    unreserveClaim: unreserve,
    deallocateClaim: (claim, pod) =>
      client.updateStatus(resourceClaims, { ...claim, status: {} }, { trace: traceOf(pod) }),
    recordBindingConditions: (pod, nodeName) =>
      recorder.event(
        pod,
        'Normal',
        'BindingConditionsPending',
        'Scheduling',
        `waiting for binding conditions for device on node ${nodeName}`,
        { trace: traceOf(pod) },
      ),
  };
}
