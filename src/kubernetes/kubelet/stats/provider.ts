// The usage of a node and its containers, for /stats/summary and the metrics endpoints. Upstream: pkg/kubelet/stats.

import { since } from '../../../base/lib/async/date-steps.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { containerNameLabel, podNameLabel, podNamespaceLabel } from '../pods/runtime-pod.ts';
import type { ServerParts } from '../server/parts.ts';
import { playedUsage } from './played-usage.ts';
import type { ContainerUsage } from './usage.ts';

export interface MeasuredContainer extends ContainerUsage {
  namespace: string;
  pod: string;
  name: string;
  status: ContainerStatus;
}

export interface NodeStats {
  /** `cpuUsageNanos` is undefined if the machine has no counter: a sum would decrease when a container exits. */
  node: { cpuUsageNanos?: number; cpuNanoCores?: number; memoryWorkingSetBytes: number };
  containers: MeasuredContainer[];
}

export class StatsProvider {
  readonly #parts: ServerParts;
  /** On a hollow node: the CPU time of each container and of the node at the last read. */
  #played = { at: 0, containers: new Map<string, number>(), node: 0 };

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  async read(): Promise<NodeStats> {
    const { meter, runtime, hollow } = this.#parts;
    const [usages, statuses] = await Promise.all([meter.read(), runtime.listContainers()]);
    const byId = new Map(statuses.map((status) => [status.id, status]));
    const measured = usages.flatMap((usage): MeasuredContainer[] => {
      const status = byId.get(usage.containerId);
      if (!status) return [];
      const {
        [podNamespaceLabel]: namespace = '',
        [podNameLabel]: pod = '',
        [containerNameLabel]: name = '',
      } = status.labels;
      return [{ ...usage, namespace, pod, name, status }];
    });
    const containers = hollow ? this.#play(measured) : measured;
    const sum = (field: 'cpuNanoCores' | 'memoryWorkingSetBytes') =>
      containers.reduce((total, container) => total + (container[field] ?? 0), 0);
    const node = meter.machine ?? {
      cpuUsageNanos: hollow ? this.#played.node : undefined,
      cpuNanoCores: sum('cpuNanoCores'),
      memoryWorkingSetBytes: sum('memoryWorkingSetBytes'),
    };
    return { node, containers };
  }

  /** Substitutes the simulated usage, and accumulates its CPU time at the current rate since the last read. */
  #play(containers: MeasuredContainer[]): MeasuredContainer[] {
    const last = this.#played;
    const next = { at: this.#parts.clock.now(), containers: new Map<string, number>(), node: last.node };
    this.#played = next;
    const siblings = Map.groupBy(containers, ({ podUid }) => podUid);
    return containers.map((container) => {
      const pod = this.#parts.pod(container.namespace, container.pod);
      const { cpuNanoCores, memoryBytes } = playedUsage(pod, siblings.get(container.podUid)?.length ?? 1);
      const elapsedMs = since(this.#parts.clock, Math.max(last.at, container.status.startedAt));
      const used = Math.round((cpuNanoCores * elapsedMs) / 1000);
      const cpuUsageNanos = (last.containers.get(container.containerId) ?? 0) + used;
      next.containers.set(container.containerId, cpuUsageNanos);
      next.node += used;
      return { ...container, cpuUsageNanos, cpuNanoCores, memoryWorkingSetBytes: memoryBytes };
    });
  }
}
