// Objects of the cluster's infrastructure that are never simulated, and when each could decide an outcome.

import type { CSINode, FlowSchema } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Tested, Treatment } from './treatment.ts';
import { claimTemplatesOf, nameOf, podCountOf, templateOf } from './workloads.ts';

const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const sliceControllers = ['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'];

/** Selects the EndpointSlices that Kubernetes does not manage. */
export const foreignSliceSelector = `${managedByLabel} notin (${sliceControllers.join(',')})`;

/** kube-proxy uses a Service's slices whoever wrote them. */
export function treatEndpointSlice({ metadata }: KubeObject, { services }: Tested): Treatment {
  const { namespace, labels = {} } = metadata;
  if (sliceControllers.includes(labels[managedByLabel] ?? '')) return 'omit';
  const service = services.find(
    (each) => each.metadata.namespace === namespace && each.metadata.name === labels['kubernetes.io/service-name'],
  );
  return service ? { reason: { type: 'addsEndpoints', service: nameOf(service) }, blocksVerdict: true } : 'omit';
}

/** The most volumes that one node could have to attach. A rollout may double the pods. */
function volumeCount({ workloads }: Tested): number {
  const counts = workloads.map((workload) => {
    const { volumes = [] } = templateOf(workload).spec;
    const claims = volumes.filter(({ persistentVolumeClaim, ephemeral }) => persistentVolumeClaim ?? ephemeral);
    return 2 * podCountOf(workload, 1) * (claims.length + claimTemplatesOf(workload).length);
  });
  return counts.reduce((sum, count) => sum + count, 0);
}

const limitsVolumes: Treatment = { reason: { type: 'limitsVolumes' }, blocksVerdict: true };

export function treatCsiNode(object: KubeObject, tested: Tested): Treatment {
  const drivers = (object as unknown as CSINode).spec?.drivers ?? [];
  const limits = drivers.flatMap(({ allocatable }) => allocatable?.count ?? []);
  return Math.min(...limits) < volumeCount(tested) ? limitsVolumes : 'omit';
}

export const treatCapacity = (_: KubeObject, tested: Tested): Treatment =>
  volumeCount(tested) > 0 ? limitsVolumes : 'omit';

/** The users and groups that include the scheduler, the controllers or the kubelets. */
const componentSubject = /^(\*|system:(authenticated|nodes?|kube-.*|node:.*|serviceaccounts(:kube-system)?))$/;

/** It matters if it can throttle Kubernetes' own components. Those that every cluster has do not. */
export function treatFlowSchema(object: KubeObject): Treatment {
  if (object.metadata.annotations?.['apf.kubernetes.io/autoupdate-spec'] !== undefined) return 'omit';
  const subjects = ((object as unknown as FlowSchema).spec?.rules ?? []).flatMap((rule) => rule.subjects);
  const coversComponents = subjects.some(
    ({ user, group, serviceAccount }) =>
      serviceAccount?.namespace === 'kube-system' || componentSubject.test((user ?? group)?.name ?? ''),
  );
  return coversComponents ? { reason: { type: 'throttlesComponents' }, blocksVerdict: true } : 'omit';
}
