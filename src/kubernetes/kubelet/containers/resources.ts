// Converts requests and limits to kernel settings: cgroup parent, CPU shares and quota, memory limit and OOM score.
// Upstream: pkg/kubelet/cm helpers_linux.go, pkg/kubelet/qos, kubectl/pkg/util/qos, component-helpers/resource.

import type { Container, Pod, ResourceRequirements } from '../../api/generated/types.ts';
import { containerTotal, numbers } from '../../api/helpers/container-total.ts';
import { qosClass as qosOf } from '../../api/helpers/qos.ts';
import { quantityMilliValue, quantityValue, tryParseQuantity } from '../../api/quantity.ts';
import type { LinuxContainerResources, PodBounds } from '../../cri/runtime.ts';

type Amounts = Record<string, string> | undefined;

/** The CPU request or limit in millicores. 0 if absent or malformed. */
export function milliCpu(amounts: Amounts): number {
  return amounts?.['cpu'] !== undefined && tryParseQuantity(amounts['cpu']) ? quantityMilliValue(amounts['cpu']) : 0;
}

/** Whole units (bytes, pods) of a resource. 0 if absent or malformed. */
export function amountOf(amounts: Amounts, resource: string): number {
  const text = amounts?.[resource];
  return text !== undefined && tryParseQuantity(text) ? quantityValue(text) : 0;
}

export const qosClass = ({ spec }: Pod) => qosOf(spec);

/** "/kubepods/burstable/pod<uid>"; guaranteed pods lie directly under /kubepods. */
export function cgroupParent(pod: Pod): string {
  const uid = `pod${pod.metadata.uid}`;
  const qos = qosClass(pod);
  return qos === 'Guaranteed' ? `/kubepods/${uid}` : `/kubepods/${qos.toLowerCase()}/${uid}`;
}

/** The process and thread limit per pod (podPidsLimit), which protects the node from fork bombs. */
const podPids = 1024;

/** Pod-level limits (spec.resources), shared by all containers. */
export function podBounds({ spec }: Pod): PodBounds {
  const { limits } = spec.resources ?? {};
  const cpu = milliCpu(limits);
  const memory = amountOf(limits, 'memory');
  return {
    pids: podPids,
    ...(cpu > 0 ? { cpuQuota: quotaOf(cpu), cpuPeriod: quotaPeriodMicros } : {}),
    ...(memory > 0 ? { memoryLimitInBytes: memory } : {}),
  };
}

const sharesPerCpu = 1024;
const minShares = 2;
const maxShares = 262144;
const quotaPeriodMicros = 100_000;
const minQuotaMicros = 1000;

const quotaOf = (milli: number) => Math.max(minQuotaMicros, Math.floor((milli * quotaPeriodMicros) / 1000));

function milliCpuToShares(milli: number): number {
  return Math.min(maxShares, Math.max(minShares, Math.floor((milli * sharesPerCpu) / 1000)));
}

/** The resources of one container as CRI takes them. `nodeMemoryBytes` weighs the OOM score of burstable pods. */
export function linuxResources(pod: Pod, container: Container, nodeMemoryBytes: number): LinuxContainerResources {
  const { requests, limits } = container.resources ?? {};
  const cpuRequest = requests?.['cpu'] === undefined ? milliCpu(limits) : milliCpu(requests);
  // A container without its own limit inherits the pod's.
  const cpuLimit = milliCpu(limits) || milliCpu(pod.spec?.resources?.limits);
  const memoryLimit = amountOf(limits, 'memory') || amountOf(pod.spec?.resources?.limits, 'memory');
  return {
    cpuShares: milliCpuToShares(cpuRequest),
    cpuPeriod: quotaPeriodMicros,
    ...(cpuLimit > 0 ? { cpuQuota: quotaOf(cpuLimit) } : {}),
    ...(memoryLimit > 0 ? { memoryLimitInBytes: memoryLimit } : {}),
    oomScoreAdj: oomScoreAdjust(pod, container, nodeMemoryBytes),
  };
}

const guaranteedOomScore = -997;
const bestEffortOomScore = 1000;
/** Burstable containers are killed before guaranteed ones, and after best-effort ones. */
const minBurstableOomScore = bestEffortOomScore + guaranteedOomScore;
const maxBurstableOomScore = bestEffortOomScore - 1;

/** Upstream's GetContainerOOMScoreAdjust. */
export function oomScoreAdjust(pod: Pod, container: Container, nodeMemoryBytes: number): number {
  if (pod.spec?.priorityClassName === 'system-node-critical') return guaranteedOomScore;
  const qos = qosClass(pod);
  if (qos === 'Guaranteed') return guaranteedOomScore;
  if (qos === 'BestEffort') return bestEffortOomScore;
  const request = amountOf(container.resources?.requests, 'memory');
  const score = Math.floor(bestEffortOomScore - (bestEffortOomScore * request) / nodeMemoryBytes);
  if (score < minBurstableOomScore) return minBurstableOomScore;
  return score === bestEffortOomScore ? maxBurstableOomScore : score;
}

export interface PodRequests {
  milliCpu: number;
  memory: number;
  ephemeralStorage: number;
}

/** The greater of all containers with sidecars, and any init container with earlier sidecars; plus overhead. */
export function podRequests(pod: Pod): PodRequests {
  const { overhead, resources } = pod.spec ?? {};
  const ofPod = (resource: string, read = (amounts: Amounts) => amountOf(amounts, resource)) => {
    // Pod-level requests override the containers' total.
    const isPodLevel = resource !== 'ephemeral-storage' && resources?.requests?.[resource] !== undefined;
    const requested = isPodLevel
      ? read(resources?.requests)
      : peakOf(pod, ({ limits, requests }) => read({ ...limits, ...requests }));
    return requested + read(overhead);
  };
  return { milliCpu: ofPod('cpu', milliCpu), memory: ofPod('memory'), ephemeralStorage: ofPod('ephemeral-storage') };
}

/** The pod-level memory limit, or else the containers' total, which is Infinity if any is unlimited. */
export function memoryLimitOf(pod: Pod): number {
  return (
    amountOf(pod.spec.resources?.limits, 'memory') ||
    peakOf(pod, ({ limits }) => amountOf(limits, 'memory') || Infinity)
  );
}

/** The peak total of one amount over containers that run concurrently. */
function peakOf(pod: Pod, amount: (resources: ResourceRequirements) => number): number {
  const totals = containerTotal(
    pod.spec ?? {},
    ({ resources }) => new Map([['amount', amount(resources ?? {})]]),
    numbers,
  );
  return totals.get('amount') ?? 0;
}
