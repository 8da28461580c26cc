// Computes how many replicas of a workload a ResourceQuota admits.

import type { PersistentVolumeClaim, Pod, ResourceQuota } from '../../../kubernetes/api/generated/types.ts';
import { formatQuantity, quantityMilliValue } from '../../../kubernetes/api/quantity.ts';
import { inScope } from '../../../kubernetes/api/quota/scopes.ts';
import { usageOf } from '../../../kubernetes/api/quota/usage.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { expectedPod } from './expected-pod.ts';
import { claimTemplatesOf, podCountOf } from './workloads.ts';

/** A quota that refuses only a later replica is not tried. */
export const maxReplicasForQuota = 300;

export interface Replica {
  pod: Pod;
  claims: readonly PersistentVolumeClaim[];
}

/** How much of a resource of the quota a replica uses, in thousandths. */
function chargeOf({ pod, claims }: Replica, quota: ResourceQuota, name: string): number {
  function amountOf(resource: string, object: object): number {
    const kind = { group: '', resource };
    const amount = inScope(quota, kind, object) && usageOf(kind, object, /* now */ 0).get(name);
    return amount ? quantityMilliValue(formatQuantity(amount)) : 0;
  }
  return claims.reduce((sum, claim) => sum + amountOf('persistentvolumeclaims', claim), amountOf('pods', pod));
}

/** How many more such replicas it admits. `usedOf` is in thousandths, and by default what its status says. */
export function roomIn(
  quota: ResourceQuota,
  replica: Replica,
  usedOf = (name: string) => quantityMilliValue(quota.status?.used?.[name] ?? '0'),
): number {
  const rooms = Object.entries(quota.spec?.hard ?? {}).flatMap(([name, hard]) => {
    const needed = chargeOf(replica, quota, name);
    return needed === 0 ? [] : Math.floor((quantityMilliValue(hard) - usedOf(name)) / needed);
  });
  return Math.min(...rooms);
}

interface Surroundings {
  workloads: readonly KubeObject[];
  objects: readonly KubeObject[];
  nodeCount: number;
}

/** How many replicas of `workload` it admits beside the other workloads of its namespace, going by the manifests. */
export function expectedRoomIn(quota: ResourceQuota, workload: KubeObject, around: Surroundings): number {
  const replicaOf = (each: KubeObject): Replica => ({
    pod: expectedPod(each, around.objects),
    claims: claimTemplatesOf(each),
  });
  const others = around.workloads.filter(
    (each) => each !== workload && each.metadata.namespace === workload.metadata.namespace,
  );
  return roomIn(quota, replicaOf(workload), (name) =>
    others.reduce((sum, each) => sum + podCountOf(each, around.nodeCount) * chargeOf(replicaOf(each), quota, name), 0),
  );
}
