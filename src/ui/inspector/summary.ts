// Builds the inspector's summary rows for each kind of object.

import { emulatedContainers } from '../../kubernetes/api/emulation.ts';
import type {
  CronJob,
  DaemonSet,
  Deployment,
  EndpointSlice,
  Job,
  Lease,
  Node,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PodTemplateSpec,
  ReplicaSet,
  ReplicationController,
  Service,
  StatefulSet,
  Taint,
  V2HorizontalPodAutoscaler,
} from '../../kubernetes/api/generated/types.ts';
import { ageOf, type KubeObject, viewNode, viewPod } from '../state/kube.ts';

export type Row = readonly [string, string | number | undefined];

const labels = (record: Record<string, string> | undefined) =>
  Object.entries(record ?? {})
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');

const images = (template: PodTemplateSpec | undefined) =>
  template?.spec?.containers.map(({ image }) => image).join(', ');

const formatTaint = ({ key, value, effect }: Taint) => (value ? `${key}=${value}:${effect}` : `${key}:${effect}`);

const formatPort = ({ name, port }: { name?: string; port?: number }) => (name ? `${name} ${port}` : `${port}`);

const byKind: Record<string, (object: never) => Row[]> = {
  Pod: (pod: Pod) => {
    const view = viewPod(pod);
    const container = pod.status?.containerStatuses?.[0];
    const emulated = emulatedContainers(pod).join(', ') || undefined;
    return [
      ['Status', view.word],
      ['Message', view.message],
      ['Ready', `${view.readyContainers} of ${view.containers}`],
      ['Restarts', view.restarts],
      ['Node', pod.spec.nodeName ?? 'none yet'],
      ['Pod IP', pod.status?.podIP],
      ['Image', pod.spec.containers.map((each) => each.image).join(', ')],
      ['Emulated', emulated && `${emulated} (amd64 under QEMU, slow)`],
      ['Started', container?.state?.running?.startedAt],
      ['Last exit', container?.lastState?.terminated ? `code ${container.lastState.terminated.exitCode}` : undefined],
    ];
  },
  Node: (node: Node) => [
    ['Status', `${viewNode(node).word}${node.spec?.unschedulable ? ', cordoned' : ''}`],
    ['Internal IP', node.status?.addresses?.find((each) => each.type === 'InternalIP')?.address],
    ['Pod CIDR', node.spec?.podCIDR],
    ['Allocatable', `${node.status?.allocatable?.['cpu'] ?? '?'} CPU, ${node.status?.allocatable?.['memory'] ?? '?'}`],
    ['Kernel', node.status?.nodeInfo?.kernelVersion],
    ['OS image', node.status?.nodeInfo?.osImage],
    ['Runtime', node.status?.nodeInfo?.containerRuntimeVersion],
    ['Kubelet', node.status?.nodeInfo?.kubeletVersion],
    ['Taints', node.spec?.taints?.map(formatTaint).join(', ')],
  ],
  Deployment: (deployment: Deployment) => [
    ['Desired', deployment.spec?.replicas ?? 1],
    ['Ready', deployment.status?.readyReplicas ?? 0],
    ['Up to date', deployment.status?.updatedReplicas ?? 0],
    ['Available', deployment.status?.availableReplicas ?? 0],
    ['Selector', labels(deployment.spec?.selector?.matchLabels)],
    ['Strategy', deployment.spec?.strategy?.type],
    ['Image', images(deployment.spec?.template)],
  ],
  ReplicaSet: (set: ReplicaSet) => [
    ['Desired', set.spec?.replicas ?? 1],
    ['Current', set.status?.replicas ?? 0],
    ['Ready', set.status?.readyReplicas ?? 0],
    ['Selector', labels(set.spec?.selector?.matchLabels)],
  ],
  ReplicationController: ({ spec, status }: ReplicationController) => [
    ['Desired', spec?.replicas ?? 1],
    ['Current', status?.replicas ?? 0],
    ['Ready', status?.readyReplicas ?? 0],
    ['Selector', labels(spec?.selector)],
  ],
  StatefulSet: ({ spec, status }: StatefulSet) => [
    ['Desired', spec?.replicas ?? 1],
    ['Current', status?.replicas ?? 0],
    ['Ready', status?.readyReplicas ?? 0],
    ['Up to date', status?.updatedReplicas ?? 0],
    ['Selector', labels(spec?.selector?.matchLabels)],
    ['Image', images(spec?.template)],
  ],
  DaemonSet: ({ spec, status }: DaemonSet) => [
    ['Desired', status?.desiredNumberScheduled ?? 0],
    ['Current', status?.currentNumberScheduled ?? 0],
    ['Ready', status?.numberReady ?? 0],
    ['Up to date', status?.updatedNumberScheduled ?? 0],
    ['Selector', labels(spec?.selector?.matchLabels)],
    ['Image', images(spec?.template)],
  ],
  Job: ({ status }: Job) => [
    ['Succeeded', status?.succeeded ?? 0],
    ['Running', status?.active ?? 0],
    ['Failed', status?.failed ?? 0],
  ],
  CronJob: ({ spec, status }: CronJob) => [
    ['Schedule', `${spec?.schedule}${spec?.suspend ? ', suspended' : ''}`],
    ['Running', status?.active?.length ?? 0],
    ['Last schedule', status?.lastScheduleTime],
  ],
  HorizontalPodAutoscaler: ({ spec, status }: V2HorizontalPodAutoscaler) => [
    ['Desired', status?.desiredReplicas ?? 0],
    ['Current', status?.currentReplicas ?? 0],
    ['Replica range', `${spec?.minReplicas ?? 1} to ${spec?.maxReplicas}`],
  ],
  PodDisruptionBudget: ({ status }: PodDisruptionBudget) => [
    ['Allowed disruptions', status?.disruptionsAllowed ?? 0],
    ['Ready', status?.currentHealthy ?? 0],
    ['Desired healthy', status?.desiredHealthy ?? 0],
  ],
  PersistentVolumeClaim: ({ spec, status }: PersistentVolumeClaim) => [
    ['Status', status?.phase],
    ['Requested', spec?.resources?.requests?.['storage']],
    ['Capacity', status?.capacity?.['storage']],
    ['Volume', spec?.volumeName],
    ['StorageClass', spec?.storageClassName],
  ],
  Service: (service: Service) => [
    ['Type', service.spec?.type ?? 'ClusterIP'],
    ['Cluster IP', service.spec?.clusterIP],
    ['Ports', service.spec?.ports?.map((port) => `${formatPort(port)} to ${port.targetPort ?? port.port}`).join(', ')],
    ['Selector', labels(service.spec?.selector)],
  ],
  Lease: (lease: Lease) => [
    ['Holder', lease.spec?.holderIdentity],
    ['Duration', lease.spec?.leaseDurationSeconds ? `${lease.spec.leaseDurationSeconds} s` : undefined],
    ['Renewed', lease.spec?.renewTime],
    ['Transitions', lease.spec?.leaseTransitions],
  ],
  EndpointSlice: (slice: EndpointSlice) => [
    ['Addresses', slice.endpoints?.flatMap((endpoint) => endpoint.addresses).join(', ')],
    ['Ports', slice.ports?.map(formatPort).join(', ')],
  ],
};

/** Kinds without rows of their own, whose summary is the sentence that says what they do. */
export const kindsWithProseSummary: readonly string[] = ['Ingress', 'NetworkPolicy'];

/** Rows of an object's summary. `now`: cluster milliseconds. */
export function summaryOf(kind: string, object: KubeObject, now: number): Row[] {
  const own = byKind[kind]?.(object as never) ?? [];
  return [
    ...own,
    ['Labels', labels(object.metadata.labels)],
    ['Age', ageOf(object.metadata.creationTimestamp, now)],
    ['Deletion timestamp', object.metadata.deletionTimestamp],
    ['Resource version', object.metadata.resourceVersion],
  ];
}

/** Reads one row's value from any revision of an object; undefined for the age, which changes without a write. */
export function readerOf(kind: string, name: string): ((object: KubeObject) => string) | undefined {
  if (name === 'Age') return undefined;
  return (object) => {
    const row = summaryOf(kind, object, 0).find(([label]) => label === name);
    return String(row?.[1] ?? '');
  };
}
