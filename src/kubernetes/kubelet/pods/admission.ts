// Kubelet admission: checks OS, resources, node selector and affinity, host ports, pod count and sysctls. It repeats
// the scheduler's filters because a pod can be bound directly. Upstream: pkg/kubelet/lifecycle/predicate.go.

import type { ContainerPort, Node, Pod } from '../../api/generated/types.ts';
import { requiredNodeAffinityMatches, tolerates } from '../../client/index.ts';
import { amountOf, milliCpu, podRequests, qosClass } from '../containers/resources.ts';
import type { Pressure } from '../eviction/manager.ts';
import { isCritical } from './pod.ts';
import { refuseSysctls } from './sysctls.ts';

export interface Rejection {
  /** "OutOfcpu", "NodeAffinity", "NodePorts". */
  reason: string;
  message: string;
}

/** Returns undefined if the pod is admitted. `others` are the pods that were already admitted. */
export function admitPod(
  pod: Pod,
  others: Pod[],
  node: Node,
  pressures: readonly Pressure[] = [],
): Rejection | undefined {
  if (!toleratesPressure(pod, pressures))
    return { reason: 'Evicted', message: `The node had condition: [${pressures.join(' ')}]. ` };
  if ((pod.spec.os?.name ?? 'linux') !== 'linux')
    return { reason: 'PodOSNotSupported', message: "Failed to admit pod as the OS field doesn't match node OS" };
  const allocatable = node.status?.allocatable;
  const maxPods = amountOf(allocatable, 'pods');
  if (allocatable?.['pods'] !== undefined && others.length + 1 > maxPods)
    return outOf('pods', 1, others.length, maxPods);
  const wanted = podRequests(pod);
  const used = others.map(podRequests);
  const checks: [string, number, number, number][] = [
    ['cpu', wanted.milliCpu, sum(used.map((u) => u.milliCpu)), milliCpu(allocatable)],
    ['memory', wanted.memory, sum(used.map((u) => u.memory)), amountOf(allocatable, 'memory')],
    [
      'ephemeral-storage',
      wanted.ephemeralStorage,
      sum(used.map((u) => u.ephemeralStorage)),
      amountOf(allocatable, 'ephemeral-storage'),
    ],
  ];
  for (const [resource, requested, inUse, capacity] of checks)
    if (requested > 0 && requested > capacity - inUse) return outOf(resource, requested, inUse, capacity);
  if (!requiredNodeAffinityMatches(pod, node))
    return {
      reason: 'NodeAffinity',
      message: "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    };
  const taken = others.flatMap(hostPorts);
  if (hostPorts(pod).some((port) => taken.some((other) => collide(port, other))))
    return {
      reason: 'NodePorts',
      message: "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    };
  return refuseSysctls(pod);
}

/** Upstream's Admit of the eviction manager. */
function toleratesPressure(pod: Pod, pressures: readonly Pressure[]): boolean {
  if (pressures.length === 0 || isCritical(pod)) return true;
  if (pressures.some((pressure) => pressure !== 'MemoryPressure')) return false;
  const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' };
  return qosClass(pod) !== 'BestEffort' || (pod.spec.tolerations ?? []).some((each) => tolerates(each, taint));
}

function outOf(resource: string, requested: number, used: number, capacity: number): Rejection {
  return {
    reason: `OutOf${resource}`,
    message: `Node didn't have enough resource: ${resource}, requested: ${requested}, used: ${used}, capacity: ${capacity}`,
  };
}

function sum(values: number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

const hostPorts = ({ spec }: Pod): ContainerPort[] =>
  (spec?.containers ?? []).flatMap(({ ports = [] }) => ports.filter(({ hostPort }) => hostPort));

const isEveryAddress = ({ hostIP }: ContainerPort) => !hostIP || hostIP === '0.0.0.0';

const collide = (a: ContainerPort, b: ContainerPort): boolean =>
  a.hostPort === b.hostPort &&
  (a.protocol ?? 'TCP') === (b.protocol ?? 'TCP') &&
  (a.hostIP === b.hostIP || isEveryAddress(a) || isEveryAddress(b));
