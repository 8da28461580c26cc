// API paths by kind, and pod and node status as kubectl prints it.

import type { ContainerStatus, Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { humanDuration } from '../../kubernetes/api/human-duration.ts';
import { apiPath, pathSegment } from '../../kubernetes/api/paths.ts';
import { isStartingSlowly } from '../../kubernetes/api/slow-start.ts';
import type { KubeObject, ObjectKey } from '../../tools/manifests/object.ts';

export type { KubeObject, ObjectKey };

interface KindInfo {
  prefix: string;
  resource: string;
  namespaced: boolean;
}

/** The kinds the page itself follows; everything else is reached through kubectl. */
export const kinds: Readonly<Record<string, KindInfo>> = {
  Namespace: { prefix: '/api/v1', resource: 'namespaces', namespaced: false },
  Node: { prefix: '/api/v1', resource: 'nodes', namespaced: false },
  Pod: { prefix: '/api/v1', resource: 'pods', namespaced: true },
  Service: { prefix: '/api/v1', resource: 'services', namespaced: true },
  Endpoints: { prefix: '/api/v1', resource: 'endpoints', namespaced: true },
  ConfigMap: { prefix: '/api/v1', resource: 'configmaps', namespaced: true },
  Secret: { prefix: '/api/v1', resource: 'secrets', namespaced: true },
  Event: { prefix: '/api/v1', resource: 'events', namespaced: true },
  ServiceAccount: { prefix: '/api/v1', resource: 'serviceaccounts', namespaced: true },
  Deployment: { prefix: '/apis/apps/v1', resource: 'deployments', namespaced: true },
  ReplicaSet: { prefix: '/apis/apps/v1', resource: 'replicasets', namespaced: true },
  StatefulSet: { prefix: '/apis/apps/v1', resource: 'statefulsets', namespaced: true },
  DaemonSet: { prefix: '/apis/apps/v1', resource: 'daemonsets', namespaced: true },
  Job: { prefix: '/apis/batch/v1', resource: 'jobs', namespaced: true },
  CronJob: { prefix: '/apis/batch/v1', resource: 'cronjobs', namespaced: true },
  Lease: { prefix: '/apis/coordination.k8s.io/v1', resource: 'leases', namespaced: true },
  EndpointSlice: { prefix: '/apis/discovery.k8s.io/v1', resource: 'endpointslices', namespaced: true },
  ReplicationController: { prefix: '/api/v1', resource: 'replicationcontrollers', namespaced: true },
  PersistentVolume: { prefix: '/api/v1', resource: 'persistentvolumes', namespaced: false },
  PersistentVolumeClaim: { prefix: '/api/v1', resource: 'persistentvolumeclaims', namespaced: true },
  Ingress: { prefix: '/apis/networking.k8s.io/v1', resource: 'ingresses', namespaced: true },
  NetworkPolicy: { prefix: '/apis/networking.k8s.io/v1', resource: 'networkpolicies', namespaced: true },
  HorizontalPodAutoscaler: { prefix: '/apis/autoscaling/v2', resource: 'horizontalpodautoscalers', namespaced: true },
  PodDisruptionBudget: { prefix: '/apis/policy/v1', resource: 'poddisruptionbudgets', namespaced: true },
};

/** The path of an object, or undefined for kinds the page does not know. Throws for an invalid name. */
export function pathOf(key: ObjectKey): string | undefined {
  const info = kinds[key.kind];
  if (!info) return undefined;
  const scope = info.namespaced ? apiPath`/namespaces/${key.namespace || 'default'}` : '';
  return `${info.prefix}${scope}/${info.resource}/${pathSegment(key.name)}`;
}

/** "namespace/name", or the name alone. */
export function keyOf(object: KubeObject): string {
  return object.metadata.namespace ? `${object.metadata.namespace}/${object.metadata.name}` : object.metadata.name;
}

/** Whether an owner reference of `object` names `uid`. */
export function ownedBy(object: KubeObject, uid: string | undefined): boolean {
  return uid !== undefined && (object.metadata.ownerReferences ?? []).some((owner) => owner.uid === uid);
}

export type PodTone = 'ready' | 'working' | 'waiting' | 'failed' | 'ended' | 'leaving';

export interface PodView {
  tone: PodTone;
  /** kubectl's STATUS column: "Running", "ContainerCreating", "CrashLoopBackOff". */
  word: string;
  readyContainers: number;
  containers: number;
  restarts: number;
  /** The status message, if any. */
  message?: string | undefined;
  /** Emulation is prolonging a container's start. The pod may be ready already. */
  isSlow?: boolean;
}

const slowStart = {
  isSlow: true,
  message: 'Starting slowly, because its node is emulated. Its probes allow for that.',
};

/** Counts a pod's containers, including its sidecars. */
function countContainers(pod: Pod): Pick<PodView, 'readyContainers' | 'containers' | 'restarts'> {
  const statuses = pod.status?.containerStatuses ?? [];
  const sidecars = pod.spec.initContainers?.filter((each) => each.restartPolicy === 'Always').map(({ name }) => name);
  const sidecarStatuses = pod.status?.initContainerStatuses?.filter(({ name }) => sidecars?.includes(name)) ?? [];
  const counted = statuses.concat(sidecarStatuses);
  const readyContainers = counted.filter((status) => status.ready).length;
  const containers = pod.spec.containers.length + (sidecars?.length ?? 0);
  const restarts = counted.reduce((sum, status) => sum + (status.restartCount ?? 0), 0);
  return { readyContainers, containers, restarts };
}

/** A pod's status as `kubectl get pods` shows it. */
export function viewPod(pod: Pod): PodView {
  const statuses = pod.status?.containerStatuses ?? [];
  const counts = countContainers(pod);
  const { readyContainers, containers } = counts;
  const phase = pod.status?.phase ?? 'Pending';
  if (pod.metadata.deletionTimestamp) return { tone: 'leaving', word: 'Terminating', ...counts };

  const waiting = [...(pod.status?.initContainerStatuses ?? []), ...statuses].find(
    (status) => status.state?.waiting?.reason && status.state.waiting.reason !== 'PodInitializing',
  );
  const waitingState = waiting?.state?.waiting;
  const init = initStatus(pod);
  if (waitingState?.reason && waitingState.reason !== 'ContainerCreating')
    return { tone: 'failed', word: init || waitingState.reason, message: waitingState.message, ...counts };
  if (phase === 'Succeeded') return { tone: 'ended', word: 'Completed', ...counts };
  if (phase === 'Failed')
    return { tone: 'failed', word: init || (pod.status?.reason ?? terminationReason(statuses) ?? 'Error'), ...counts };

  const slow = isStartingSlowly(pod) ? slowStart : undefined;
  if (phase === 'Pending') {
    if (!pod.spec.nodeName) {
      const unscheduled = (pod.status?.conditions ?? []).find(
        (condition) => condition.type === 'PodScheduled' && condition.status === 'False',
      );
      return { tone: 'waiting', word: 'Pending', message: unscheduled?.message, ...counts };
    }
    const next = statuses.find((status) => status.state?.waiting?.reason)?.state?.waiting?.reason;
    return { tone: 'working', word: init || next || 'ContainerCreating', ...counts, ...slow };
  }
  const stopped = terminationReason(statuses);
  if (stopped && readyContainers < containers) return { tone: 'failed', word: stopped, ...counts };
  if (phase === 'Unknown') return { tone: 'failed', word: 'Unknown', ...counts };
  return { tone: readyContainers === containers ? 'ready' : 'working', word: 'Running', ...counts, ...slow };
}

/** How far a pod is with its init containers: "Init:1/2", "Init:CrashLoopBackOff"; '' when they are done. */
function initStatus({ spec: { initContainers = [] }, status }: Pod): string {
  for (const [i, { name, started, state = {} }] of (status?.initContainerStatuses ?? []).entries()) {
    const { terminated, waiting } = state;
    const isStartedSidecar =
      started && initContainers.some((each) => each.name === name && each.restartPolicy === 'Always');
    if (isStartedSidecar || terminated?.exitCode === 0) continue;
    const reason = terminated ? terminated.reason || `ExitCode:${terminated.exitCode}` : waiting?.reason;
    if (reason && reason !== 'PodInitializing') return `Init:${reason}`;
    return `Init:${i}/${initContainers.length}`;
  }
  return '';
}

function terminationReason(statuses: readonly ContainerStatus[]): string | undefined {
  const terminated = statuses.find((status) => status.state?.terminated)?.state?.terminated;
  if (!terminated) return undefined;
  return terminated.reason ?? (terminated.exitCode === 0 ? 'Completed' : 'Error');
}

/** Ready, NotReady or Unknown, with the reason the node gives. */
export function viewNode(node: Node): { word: 'Ready' | 'NotReady' | 'Unknown'; message?: string | undefined } {
  const condition = (node.status?.conditions ?? []).find((each) => each.type === 'Ready');
  const message = condition?.message;
  if (condition?.status === 'True') return { word: 'Ready', message };
  if (condition?.status === 'False') return { word: 'NotReady', message };
  return { word: 'Unknown', message };
}

/** "3m12s", "45s", "2d4h": how long between two moments, as kubectl writes ages. */
export function ageOf(from: string | number | undefined, now: number): string {
  if (from === undefined) return '';
  const start = typeof from === 'string' ? Date.parse(from) : from;
  return humanDuration(Math.max(0, now - start));
}
