// The metric families of kube-state-metrics by resource, with upstream's names and labels (internal/store).

import { formatFamily, type Labels } from '../../../base/lib/exposition.ts';
import type { ContainerStatus, Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { tryParseQuantity } from '../../../kubernetes/api/quantity.ts';
import { getControllerOf, type InformerFactory } from '../../../kubernetes/client/index.ts';
import {
  daemonSets,
  deployments,
  jobs,
  type KubernetesObject,
  nodes,
  pods,
  type Resource,
  statefulSets,
} from '../../../kubernetes/client/resources.ts';

/** A sample of one object, with the labels that it adds to the object's own. */
type Row = readonly [labels: Labels, value: number];

/** A number or boolean is one sample. Undefined is 0, because the API omits zero values. */
type Family<T> = readonly [help: string, read: (object: T) => Row[] | number | boolean | undefined];

/** @param families by the part of their name that follows `kube_KIND_` */
function exported<T extends KubernetesObject>(resource: Resource<T>, families: Record<string, Family<T>>) {
  const kind = resource.kind.toLowerCase();
  const labelsOf = ({ metadata: { namespace, name, uid } }: T): Labels => ({
    ...(resource.namespaced && { namespace }),
    // Prometheus sets the label `job` itself.
    [kind === 'job' ? 'job_name' : kind]: name,
    ...(kind === 'pod' && { uid }),
  });
  const render = (objects: readonly T[]) =>
    Object.entries(families).map(([suffix, [help, read]]) =>
      formatFamily(
        { name: `kube_${kind}_${suffix}`, type: suffix.endsWith('_total') ? 'counter' : 'gauge', help },
        objects.flatMap((object) => {
          const result = read(object) ?? 0;
          const rows: Row[] = Array.isArray(result) ? result : [[{}, Number(result)]];
          return rows.map(([labels, value]): Row => [{ ...labelsOf(object), ...labels }, value]);
        }),
      ),
    );
  return {
    resource: resource as Pick<Resource, 'group' | 'resource'>,
    /** Requests the informer, and returns the function that renders its cache. */
    watch(informers: InformerFactory): () => string {
      const { lister } = informers.of(resource);
      return () => render(lister.list()).join('');
    },
  };
}

/** One sample for each possible state: 1 for the current one and 0 for the others. */
const stateSet = (label: string, states: string[], current: string | undefined, labels?: Labels): Row[] =>
  current === undefined ? [] : states.map((state) => [{ ...labels, [label]: state }, Number(state === current)]);

const conditionRows = (label: string, status: string | undefined, labels?: Labels) =>
  stateSet(label, ['true', 'false', 'unknown'], status?.toLowerCase(), labels);

interface WithConditions {
  status?: { conditions?: { type: string; status: string; reason?: string }[] };
}

const findCondition = ({ status }: WithConditions, type: string) =>
  status?.conditions?.find((condition) => condition.type === type);

const condition = (type: string) => (object: WithConditions) =>
  conditionRows('condition', findCondition(object, type)?.status);

const measuredInBytes = /^(memory$|ephemeral-storage$|hugepages-)/;

function unitOf(resource: string): string {
  if (resource === 'cpu') return 'core';
  return measuredInBytes.test(resource) ? 'byte' : 'integer';
}

const resourceRows = (amounts: Record<string, string | number> = {}, labels?: Labels): Row[] =>
  Object.entries(amounts).map(([resource, amount]) => [
    { ...labels, resource: resource.replace(/\W/g, '_'), unit: unitOf(resource) },
    Number(`${tryParseQuantity(amount)?.nanos}e-9`),
  ]);

const containerResources =
  (field: 'requests' | 'limits') =>
  ({ spec }: Pod) =>
    spec.containers.flatMap(({ name, resources }) =>
      resourceRows(resources?.[field], { container: name, node: spec.nodeName }),
    );

const containerValue =
  (read: (status: ContainerStatus) => number | boolean | undefined) =>
  ({ status }: Pod) =>
    (status?.containerStatuses ?? []).map((each): Row => [{ container: each.name }, Number(read(each) ?? 0)]);

/** Only containers that are in the state have a sample. */
const containerReason =
  (read: (status: ContainerStatus) => { reason?: string } | undefined) =>
  ({ status }: Pod) =>
    (status?.containerStatuses ?? []).flatMap((each): Row[] => {
      const state = read(each);
      return state ? [[{ container: each.name, reason: state.reason }, 1]] : [];
    });

function podInfo({ metadata, spec, status }: Pod): Row[] {
  const controller = getControllerOf(metadata);
  const labels = {
    host_ip: status?.hostIP,
    pod_ip: status?.podIP,
    node: spec.nodeName,
    created_by_kind: controller?.kind,
    created_by_name: controller?.name,
    priority_class: spec.priorityClassName,
    host_network: String(spec.hostNetwork ?? false),
  };
  return [[labels, 1]];
}

/** A pod without owners has one sample, with empty labels. */
function podOwners({ metadata: { ownerReferences = [] } }: Pod): Row[] {
  if (ownerReferences.length === 0) return [[{ owner_kind: '', owner_name: '', owner_is_controller: '' }, 1]];
  return ownerReferences.map(({ kind, name, controller = false }) => [
    { owner_kind: kind, owner_name: name, owner_is_controller: String(controller) },
    1,
  ]);
}

function nodeInfo({ spec, status }: Node): Row[] {
  const info = status?.nodeInfo;
  const labels = {
    kernel_version: info?.kernelVersion,
    os_image: info?.osImage,
    container_runtime_version: info?.containerRuntimeVersion,
    kubelet_version: info?.kubeletVersion,
    provider_id: spec?.providerID,
    pod_cidr: spec?.podCIDR,
    system_uuid: info?.systemUUID,
    internal_ip: status?.addresses?.find(({ type }) => type === 'InternalIP')?.address,
  };
  return [[labels, 1]];
}

const phases = ['Pending', 'Succeeded', 'Failed', 'Unknown', 'Running'];
const jobFailureReasons = ['BackoffLimitExceeded', 'DeadlineExceeded', 'Evicted'];

export const exportedResources = [
  exported(deployments, {
    spec_replicas: ['Desired replicas.', ({ spec }) => spec?.replicas],
    status_replicas: ['Replicas of all revisions.', ({ status }) => status?.replicas],
    status_replicas_ready: ['Ready replicas.', ({ status }) => status?.readyReplicas],
    status_replicas_available: ['Available replicas.', ({ status }) => status?.availableReplicas],
    status_replicas_unavailable: ['Unavailable replicas.', ({ status }) => status?.unavailableReplicas],
    status_replicas_updated: ['Replicas with the current pod template.', ({ status }) => status?.updatedReplicas],
    status_condition: [
      'The status of each condition.',
      ({ status }) =>
        (status?.conditions ?? []).flatMap(({ type, status, reason }) =>
          conditionRows('status', status, { reason, condition: type }),
        ),
    ],
    metadata_generation: ['The generation of the spec.', ({ metadata }) => metadata.generation],
    status_observed_generation: ['The generation last reconciled.', ({ status }) => status?.observedGeneration],
  }),
  exported(statefulSets, {
    replicas: ['Desired replicas.', ({ spec }) => spec?.replicas],
    status_replicas: ['Replicas of all revisions.', ({ status }) => status?.replicas],
    status_replicas_ready: ['Ready replicas.', ({ status }) => status?.readyReplicas],
    status_replicas_updated: ['Replicas with the current pod template.', ({ status }) => status?.updatedReplicas],
  }),
  exported(daemonSets, {
    status_desired_number_scheduled: ['Nodes that should run the pod.', ({ status }) => status?.desiredNumberScheduled],
    status_current_number_scheduled: ['Nodes that have the pod.', ({ status }) => status?.currentNumberScheduled],
    status_updated_number_scheduled: ['Nodes with an updated pod.', ({ status }) => status?.updatedNumberScheduled],
    status_number_ready: ['Nodes with a ready pod.', ({ status }) => status?.numberReady],
    status_number_available: ['Nodes with an available pod.', ({ status }) => status?.numberAvailable],
    status_number_unavailable: ['Nodes that lack an available pod.', ({ status }) => status?.numberUnavailable],
  }),
  exported(jobs, {
    status_active: ['Pending and running pods.', ({ status }) => status?.active],
    status_succeeded: ['Pods that succeeded.', ({ status }) => status?.succeeded],
    status_failed: [
      'Pods that failed or, once the Job has failed, 1 for the reason.',
      (job) => {
        const reason = findCondition(job, 'Failed')?.reason ?? '';
        const failed = job.status?.failed;
        return failed && jobFailureReasons.includes(reason) ? stateSet('reason', jobFailureReasons, reason) : failed;
      },
    ],
    complete: ['The status of the Complete condition.', condition('Complete')],
    failed: ['The status of the Failed condition.', condition('Failed')],
  }),
  exported(pods, {
    info: ["The pod's node, IP address and controller. Always 1.", podInfo],
    owner: ['One sample for each owner. Always 1.', podOwners],
    status_phase: ['1 for the current phase.', ({ status }) => stateSet('phase', phases, status?.phase)],
    status_ready: ['The status of the Ready condition.', condition('Ready')],
    container_status_ready: ['Whether the container is ready.', containerValue(({ ready }) => ready)],
    container_status_restarts_total: ['Container restarts.', containerValue(({ restartCount }) => restartCount)],
    container_status_waiting_reason: ['Why the container is waiting.', containerReason(({ state }) => state?.waiting)],
    container_status_terminated_reason: ['Why the container ended.', containerReason(({ state }) => state?.terminated)],
    container_status_last_terminated_reason: [
      'Why the previous run of the container ended.',
      containerReason(({ lastState }) => lastState?.terminated),
    ],
    container_resource_requests: ['The resources that the container requests.', containerResources('requests')],
    container_resource_limits: ["The container's resource limits.", containerResources('limits')],
  }),
  exported(nodes, {
    info: ["The node's versions and IP address. Always 1.", nodeInfo],
    spec_unschedulable: ['Whether the node is cordoned.', ({ spec }) => spec?.unschedulable],
    status_condition: [
      'The status of each condition.',
      ({ status }) =>
        (status?.conditions ?? []).flatMap(({ type, status }) => conditionRows('status', status, { condition: type })),
    ],
    status_capacity: ["The node's total resources.", ({ status }) => resourceRows(status?.capacity)],
    status_allocatable: ['The resources available to pods.', ({ status }) => resourceRows(status?.allocatable)],
  }),
];
