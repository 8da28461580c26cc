// Diagnoses a rolling update whose new pod cannot be scheduled until an old one stops.

import type { Deployment, Pod } from '../../../kubernetes/api/generated/types.ts';
import { scaledValue } from '../../../kubernetes/api/util/int-or-string.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { field, locatedAt } from '../../observation.ts';
import { fitsInPlaceOf } from '../scheduling/pod-scheduling.ts';
import { workloadCauses } from './workload-causes.ts';

const maxCheckedPods = 10;

export async function rolloutDeadlock(
  reader: ClusterReader,
  deployment: Deployment,
  pending: Pod,
  oldPods: readonly Pod[],
): Promise<Cause | undefined> {
  const { replicas = 1, strategy } = deployment.spec;
  const maxUnavailable = strategy?.rollingUpdate?.maxUnavailable;
  if (maxUnavailable === undefined || scaledValue(maxUnavailable, replicas, /* roundUp */ false) > 0) return undefined;
  // Without a surge, the controller allows one unavailable pod anyway.
  if ((deployment.status?.replicas ?? 0) <= replicas) return undefined;

  for (const old of oldPods.slice(0, maxCheckedPods)) {
    if (!(await fitsInPlaceOf(reader, pending, old))) continue;
    const limit = field(deployment, 'spec.strategy.rollingUpdate.maxUnavailable', maxUnavailable);
    return workloadCauses.rolloutLacksRoom({
      ...locatedAt(limit, field(old, 'spec.nodeName', old.spec.nodeName)),
      oldPod: old.metadata.name,
      maxUnavailable,
      replicas,
      edit: patchOf(keyOf(deployment), { spec: { strategy: { rollingUpdate: { maxUnavailable: 1 } } } }),
    });
  }
  return undefined;
}
