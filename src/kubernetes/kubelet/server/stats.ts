// GET /stats/summary: CPU and memory usage of the node and its containers. Upstream: stats/v1alpha1 Summary.
// As upstream does, it omits usageNanoCores until a rate is available.

import { rfc3339 } from '../../../base/env/clock.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { NodeStats } from '../stats/provider.ts';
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

export function statsSummary({ clock, nodeName }: ServerParts, { node, containers }: NodeStats): object {
  const time = rfc3339(clock.now());
  const pods = new Map<string, PodSummary>();
  for (const container of containers) {
    const podRef = { name: container.pod, namespace: container.namespace, uid: container.podUid };
    const startTime = rfc3339(container.status.startedAt);
    const pod = getOrInsert(pods, podRef.uid, () => ({ podRef, startTime, containers: [] }));
    pod.containers.push({
      name: container.name,
      startTime,
      cpu: cpuOf(time, container.cpuUsageNanos, container.cpuNanoCores),
      memory: { time, workingSetBytes: container.memoryWorkingSetBytes },
    });
  }
  const cpuUsageNanos = node.cpuUsageNanos ?? containers.reduce((sum, each) => sum + each.cpuUsageNanos, 0);
  return {
    node: {
      nodeName,
      cpu: cpuOf(time, cpuUsageNanos, node.cpuNanoCores),
      memory: { time, workingSetBytes: node.memoryWorkingSetBytes },
    },
    pods: [...pods.values()],
  };
}

const cpuOf = (time: string, usageCoreNanoSeconds: number, usageNanoCores: number | undefined) => ({
  time,
  usageCoreNanoSeconds,
  ...(usageNanoCores === undefined ? {} : { usageNanoCores }),
});
