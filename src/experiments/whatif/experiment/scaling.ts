// The disruptions of autoscaled workloads: their rows, and what performing and judging them needs.

import type { PersistentVolumeClaim, Pod, ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import { apiVersionOf } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { maxReplicasForQuota, roomIn } from '../input/quota-room.ts';
import type { Disruption } from '../report.ts';
import { keyOf, type ObjectName, type Scenario } from '../scenario.ts';
import { resourceOf } from './workloads.ts';

export type ScaleUp = Extract<Disruption, { type: 'scaleToMaximum' }>;

export function scalingDisruptions({ workloads }: Scenario): Disruption[] {
  const autoscaled = workloads.flatMap(({ kind, namespace, name, autoscaling }) =>
    autoscaling ? [{ workload: { kind, namespace, name }, ...autoscaling }] : [],
  );
  const scalings = autoscaled
    .filter(({ minReplicas, maxReplicas }) => minReplicas < maxReplicas)
    .flatMap(({ workload, autoscaler, minReplicas, maxReplicas, highest }): Disruption[] => [
      { type: 'scaleToMaximum', workload, autoscaler, replicas: highest, maxReplicas },
      { type: 'scaleToMinimum', workload, autoscaler, replicas: minReplicas },
    ]);
  const manifests = autoscaled.flatMap(({ workload, applied }) =>
    applied ? [{ workload, replicas: applied.replicas }] : [],
  );
  return manifests.length > 0 ? [...scalings, { type: 'applyAgain', manifests }] : scalings;
}

export const startsAtPeak = ({ type }: Disruption): boolean => type === 'scaleToMinimum' || type === 'applyAgain';

export const scaleUpOf = (disruptions: readonly Disruption[], workloadKey: string): ScaleUp | undefined =>
  disruptions.find((each): each is ScaleUp => each.type === 'scaleToMaximum' && keyOf(each.workload) === workloadKey);

/**
 * A workload's manifest, reduced to the one field that an autoscaler also writes. The simulated pod template differs
 * from the user's, so the whole manifest would start a rollout.
 */
export function replicasManifest({ kind, namespace, name }: ObjectName, replicas: number | undefined): KubeObject {
  const spec: KubeObject['spec'] = replicas === undefined ? {} : { replicas };
  return { apiVersion: apiVersionOf(resourceOf(kind)), kind, metadata: { namespace, name }, spec };
}

/** The planned number or, if a quota would stop the workload only between that and its maximum, the first that it refuses. */
export function replicasToTry(
  { replicas, maxReplicas }: ScaleUp,
  pods: readonly Pod[],
  claims: readonly PersistentVolumeClaim[],
  quotas: readonly ResourceQuota[],
): number {
  const [pod] = pods;
  if (!pod) return replicas;
  const firstRefused = pods.length + Math.min(...quotas.map((quota) => roomIn(quota, { pod, claims }))) + 1;
  return firstRefused <= Math.min(maxReplicas, maxReplicasForQuota) ? Math.max(replicas, firstRefused) : replicas;
}
