// Removes a terminating PVC's protection finalizer once no pod uses it. Upstream: pkg/controller/volume/pvcprotection.
// Only scheduled pods count, because a kubelet does not start a pod whose PVC is terminating. A finished pod counts
// until it is deleted. A live list confirms that the PVC is unused, since the cache may be stale.

import type { PersistentVolumeClaim, Pod } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import {
  causeOf,
  keyOf,
  persistentVolumeClaims,
  pods,
  type ReconcileContext,
  type ReconcileResult,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';
import { awaitsRelease, keepProtection, lacksProtection } from '../shared/finalizers.ts';

const pvcFinalizer = 'kubernetes.io/pvc-protection';
const name = 'persistentvolumeclaim-protection-controller';
const byClaim = 'pods by claim';

export const initPvcProtectionController: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const claimInformer = informers.of(persistentVolumeClaims);
  const podInformer = informers.of(pods);
  podInformer.addIndex(byClaim, claimsOf);
  const enqueue = (claim: PersistentVolumeClaim) => {
    if (awaitsRelease(claim, pvcFinalizer) || lacksProtection(claim, pvcFinalizer)) queue.addObject(claim);
  };
  const enqueueClaimsOf = (pod: Pod) => {
    for (const key of claimsOf(pod)) queue.add(key, causeOf(pod));
  };
  claimInformer.addHandler({ onAddOrUpdate: enqueue });
  podInformer.addHandler({
    onUpdate: (_, pod) => {
      if (isPodTerminal(pod) || isShutDown(pod)) enqueueClaimsOf(pod);
    },
    onDelete: enqueueClaimsOf,
  });

  async function isUsed(claim: PersistentVolumeClaim): Promise<boolean> {
    const uses = (pod: Pod) => podUsesClaim(pod, claim);
    if (podInformer.lister.byIndex(byClaim, keyOf(claim)).some(uses)) return true;
    return (await client.list(pods, claim.metadata.namespace)).items.some(uses);
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const claim = claimInformer.lister.getByKey(key);
    if (!claim) return {};
    await keepProtection(client, persistentVolumeClaims, claim, pvcFinalizer, () => isUsed(claim), context);
    return {};
  }

  return controller(name, { queue, reconcile });
};

/** The namespace/name keys of a pod's PVCs, including those of ephemeral volumes. */
const claimsOf = ({ metadata, spec }: Pod): string[] =>
  (spec.volumes ?? []).flatMap(({ name: volume, persistentVolumeClaim, ephemeral }) => {
    const claim = persistentVolumeClaim?.claimName ?? (ephemeral && `${metadata.name}-${volume}`);
    return claim ? [`${metadata.namespace}/${claim}`] : [];
  });

function podUsesClaim(pod: Pod, { metadata }: PersistentVolumeClaim): boolean {
  if (!pod.spec.nodeName) return false;
  const isControlledByPod = (metadata.ownerReferences ?? []).some(
    ({ controller, uid }) => controller && uid === pod.metadata.uid,
  );
  return (pod.spec.volumes ?? []).some(({ name: volume, persistentVolumeClaim, ephemeral }) => {
    if (persistentVolumeClaim?.claimName === metadata.name) return true;
    const isEphemeralClaim = ephemeral !== undefined && `${pod.metadata.name}-${volume}` === metadata.name;
    return isEphemeralClaim && isControlledByPod && !isShutDown(pod);
  });
}

/** Whether the kubelet has finished terminating the pod, or it was force-deleted. */
const isShutDown = ({ metadata }: Pod): boolean =>
  metadata.deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === 0;
