// The causes that are a number of replicas, or an autoscaler that sets it.

import type { ObjectName } from '../../scenario.ts';
import { objectText } from '../../text/names.ts';

const replicationCaveat =
  'Kubernetes does not copy data between pods, so more replicas help only if the application itself replicates its data.';

const removalOfReplicas =
  'To remove the field without a drop to 1, run "kubectl apply set-last-applied -f FILE" on the manifest that lacks it, before you apply that manifest.';

/** For a cause that more replicas would remove. `keepsData`: it is a StatefulSet, or has a PersistentVolumeClaim. */
export const withCaveat = (text: string, keepsData = false) => (keepsData ? `${text} ${replicationCaveat}` : text);

export const replicaTypes = {
  singleReplica({ object, keepsData }: { object: ObjectName; hasSingleNodeVolume?: boolean; keepsData?: boolean }) {
    const consequence =
      object.kind === 'StatefulSet'
        ? 'and a StatefulSet removes a pod before it creates the replacement'
        : 'so nothing serves until a replacement is ready';
    return withCaveat(`There is one replica, ${consequence}.`, keepsData);
  },
  tooFewReplicas: (cause: { keepsData?: boolean }) =>
    withCaveat('All replicas were disrupted at the same time.', cause.keepsData),
  barePod: () => 'No controller, such as a Deployment, owns this pod, so nothing replaces it.',
  scaledToZero: () => 'The workload is scaled to 0, so the Service has no endpoints.',
  /** Its target does not exist, which leaves `workload` with one replica. */
  autoscalerMissesTarget: (cause: { workload: ObjectName }) =>
    `No workload has this name, kind and apiVersion, so the autoscaler scales nothing. It is probably meant for ${objectText(cause.workload)}, which is left with one replica.`,
  replicasBesideAutoscaler: (cause: { autoscaler: ObjectName }) =>
    `Each apply resets the replicas to this value, and so removes the pods that ${objectText(cause.autoscaler)} has added, until it scales up again. ${removalOfReplicas}`,
  /** The manifest has no `replicas`, but the one that was applied before it had `lastReplicas`. */
  replicasRemoved: (cause: { autoscaler: ObjectName; lastReplicas: number }) =>
    `The last applied manifest had replicas: ${cause.lastReplicas}, and this one has none. So the next apply resets the field to its default, 1, until ${objectText(cause.autoscaler)} scales up again. ${removalOfReplicas}`,
  /** Its minimum is above the `maxReplicas` of `other`, which has the same target. */
  conflictingAutoscalers: (cause: { other: ObjectName; maxReplicas: number }) =>
    `${objectText(cause.other)} has the same target, and spec.maxReplicas: ${cause.maxReplicas}. One scales it up to this minimum, the other down to that maximum, and so on for ever.`,
};
