// Releases ResourceClaims: removes finished and deleted pods from reservedFor, deallocates unused claims, and deletes
// generated claims once their pod has finished.
// Invariant: a reservation is removed only if its pod can never run; a cache miss is checked with a live read.

import type { Pod, ResourceClaimConsumerReference, ResourceV1ResourceClaim } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import {
  causeOf,
  claimFinalizer,
  getControllerOf,
  ignoreNotFound,
  isNotFound,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  resourceClaims,
  usedClaim,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { awaitsRelease, hasFinalizer } from '../shared/finalizers.ts';

const name = 'resourceclaim-controller';

/** Whether the pod has no running containers and will never start any. */
const isDone = (pod: Pod): boolean =>
  isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec.nodeName);

export const initClaimRelease: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const claimInformer = informers.of(resourceClaims);
  const podLister = informers.of(pods).lister;

  /** Whether the pod is running or may run. Undefined on a cache miss. */
  const uses = (namespace: string | undefined, { name: pod, uid }: { name: string; uid: string }) => {
    const known = podLister.get(namespace, pod);
    return known && known.metadata.uid === uid && !isDone(known);
  };
  /** Whether the claim was generated for a pod that no longer needs it. */
  const isLeftOver = ({ metadata }: ResourceV1ResourceClaim) => {
    const owner = getControllerOf(metadata);
    // A cache miss does not prove that the pod is gone.
    return owner?.kind === 'Pod' && uses(metadata.namespace, owner) === false;
  };
  const enqueue = (claim: ResourceV1ResourceClaim) => {
    const { namespace } = claim.metadata;
    const stale = claim.status?.reservedFor?.some((consumer) => !uses(namespace, consumer));
    if (stale || awaitsRelease(claim, claimFinalizer) || isLeftOver(claim)) queue.addObject(claim);
  };
  const enqueueClaimsOf = (pod: Pod) => {
    for (const entry of pod.spec.resourceClaims ?? []) {
      const claim = usedClaim(pod, entry)?.name;
      if (claim !== undefined) queue.add(`${pod.metadata.namespace}/${claim}`, causeOf(pod));
    }
    const { resourceClaimName: extendedResourceClaim } = pod.status?.extendedResourceClaimStatus ?? {};
    if (extendedResourceClaim) queue.add(`${pod.metadata.namespace}/${extendedResourceClaim}`, causeOf(pod));
  };
  const enqueueClaimsIfDone = (pod: Pod) => {
    if (isDone(pod)) enqueueClaimsOf(pod);
  };
  claimInformer.addHandler({ onAddOrUpdate: enqueue });
  informers.of(pods).addHandler({ onAddOrUpdate: enqueueClaimsIfDone, onDelete: enqueueClaimsOf });

  async function isUsedBy(namespace: string | undefined, consumer: ResourceClaimConsumerReference): Promise<boolean> {
    if (consumer.apiGroup || consumer.resource !== 'pods')
      throw new Error(`unsupported ReservedFor entry: ${JSON.stringify(consumer)}`);
    const known = uses(namespace, consumer);
    if (known !== undefined) return known;
    try {
      const pod = await client.get(pods, { namespace, name: consumer.name });
      return pod.metadata.uid === consumer.uid && !isDone(pod);
    } catch (error) {
      if (isNotFound(error)) return false;
      throw error;
    }
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    let claim = claimInformer.lister.getByKey(key);
    if (!claim) return {};
    const { trace } = context;
    const { namespace } = claim.metadata;
    const { reservedFor = [], allocation, ...status } = claim.status ?? {};
    const remaining: ResourceClaimConsumerReference[] = [];
    for (const consumer of reservedFor) if (await isUsedBy(namespace, consumer)) remaining.push(consumer);
    const isTerminating = awaitsRelease(claim, claimFinalizer);
    const lostConsumers = remaining.length < reservedFor.length;
    const allocationBlocksDeletion = remaining.length === 0 && allocation && isTerminating;
    if (lostConsumers || allocationBlocksDeletion) {
      const type = remaining.length > 0 ? 'unreserveClaim' : 'deallocateClaim';
      await context.plan({ subject: referenceTo(claim), saw: { reservedFor: remaining.length }, intent: { type } });
      const next =
        remaining.length > 0 ? { ...status, ...(allocation && { allocation }), reservedFor: remaining } : status;
      claim = await client.updateStatus(resourceClaims, { ...claim, status: next }, { trace });
    }
    if (remaining.length > 0) return {};
    const wasReserved = reservedFor.length > 0;
    if (hasFinalizer(claim, claimFinalizer) && !claim.status?.allocation && (isTerminating || wasReserved)) {
      const finalizers = claim.metadata.finalizers?.filter((each) => each !== claimFinalizer) ?? [];
      claim = await client.update(resourceClaims, { ...claim, metadata: { ...claim.metadata, finalizers } }, { trace });
    }
    if (!claim.metadata.deletionTimestamp && isLeftOver(claim)) {
      await context.plan({ subject: referenceTo(claim), intent: { type: 'deleteClaim' } });
      const { uid } = claim.metadata;
      await client.delete(resourceClaims, claim.metadata, { preconditions: { uid } }, { trace }).catch(ignoreNotFound);
    }
    return {};
  }

  return controller(name, { queue, reconcile });
};
