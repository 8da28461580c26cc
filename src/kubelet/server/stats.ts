// GET /stats/summary: CPU and memory usage of the node and its containers. Upstream: stats/v1alpha1 Summary.
// As upstream does, it omits usageNanoCores until a rate is available.

import { rfc3339 } from '../../env/clock.ts';
import { getOrInsert } from '../../lib/maps.ts';
import { containerNameLabel, podNameLabel, podNamespaceLabel } from '../pods/runtime-pod.ts';
import { playedUsage } from '../stats/played-usage.ts';
import type { ContainerUsage } from '../stats/usage.ts';
import type { ServerParts } from './parts.ts';

interface ContainerSummary {
  name?: string;
  startTime: string;
  cpu: { time: string; usageCoreNanoSeconds: number; usageNanoCores?: number };
  memory: { time: string; workingSetBytes: number };
}

interface PodSummary {
  podRef: { name?: string; namespace?: string; uid: string };
  startTime: string;
  containers: ContainerSummary[];
}

export async function statsSummary(parts: ServerParts): Promise<object> {
  const { meter, runtime, clock, nodeName, hollow } = parts;
  const [usages, containers] = await Promise.all([meter.read(), runtime.listContainers()]);
  const whole = meter.machine;
  const time = rfc3339(clock.now());
  const known = new Map(containers.map((container) => [container.id, container]));
  const siblings = new Map<string, number>();
  for (const { podUid } of usages) siblings.set(podUid, (siblings.get(podUid) ?? 0) + 1);
  const pods = new Map<string, PodSummary>();
  const sum = { cpu: 0, cores: 0, memory: 0 };
  for (const usage of usages) {
    const container = known.get(usage.containerId);
    if (!container) continue;
    const podRef = {
      name: container.labels[podNameLabel],
      namespace: container.labels[podNamespaceLabel],
      uid: usage.podUid,
    };
    const of = hollow ? parts.pod(podRef.namespace ?? '', podRef.name ?? '') : undefined;
    const used = hollow ? played(usage, playedUsage(of, siblings.get(usage.podUid) ?? 1)) : usage;
    sum.cpu += used.cpuUsageNanos;
    sum.cores += used.cpuNanoCores ?? 0;
    sum.memory += used.memoryWorkingSetBytes;
    const startTime = rfc3339(container.startedAt);
    const pod = getOrInsert(pods, usage.podUid, () => ({ podRef, startTime, containers: [] }));
    pod.containers.push({
      name: container.labels[containerNameLabel],
      startTime,
      cpu: cpuOf(time, used.cpuUsageNanos, used.cpuNanoCores),
      memory: { time, workingSetBytes: used.memoryWorkingSetBytes },
    });
  }
  return {
    node: {
      nodeName,
      cpu: cpuOf(time, whole?.cpuUsageNanos ?? sum.cpu, whole ? whole.cpuNanoCores : sum.cores),
      memory: { time, workingSetBytes: whole?.memoryWorkingSetBytes ?? sum.memory },
    },
    pods: [...pods.values()],
  };
}

const played = (usage: ContainerUsage, { cpuNanoCores, memoryBytes }: ReturnType<typeof playedUsage>) => ({
  ...usage,
  cpuNanoCores,
  memoryWorkingSetBytes: memoryBytes,
});

const cpuOf = (time: string, usageCoreNanoSeconds: number, usageNanoCores: number | undefined) => ({
  time,
  usageCoreNanoSeconds,
  ...(usageNanoCores === undefined ? {} : { usageNanoCores }),
});
