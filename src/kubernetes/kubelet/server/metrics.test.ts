import { expect, test } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import type { ContainerRuntime, ContainerStats, ContainerStatus } from '../../cri/runtime.ts';
import { containerNameLabel, podNameLabel, podNamespaceLabel } from '../pods/runtime-pod.ts';
import { StatsProvider } from '../stats/provider.ts';
import { UsageMeter } from '../stats/usage.ts';
import { metricsResponse } from './metrics.ts';
import type { ServerParts } from './parts.ts';

/** Like a Docker host, the node has no counter of its own. A force-deleted pod still runs beside its successor. */
async function scrape(path: string): Promise<string[]> {
  const labels = { [podNamespaceLabel]: 'default', [podNameLabel]: 'db-0', [containerNameLabel]: 'db' };
  const throttling = { periods: 10, throttledPeriods: 4, throttledNanos: 25e7 };
  const stats: ContainerStats[] = [
    { containerId: 'new', podUid: 'new', cpuUsageNanos: 15e8, memoryWorkingSetBytes: 100, throttling },
    { containerId: 'old', podUid: 'old', cpuUsageNanos: 9e9, memoryWorkingSetBytes: 200, throttling },
  ];
  const runtime = {
    stats: async () => stats,
    ioStats: async () => [],
    listContainers: async () => [
      { id: 'new', image: 'redis', startedAt: 2000, labels } as Partial<ContainerStatus>,
      { id: 'old', image: 'redis', startedAt: 1000, labels },
    ],
  } as Partial<ContainerRuntime> as ContainerRuntime;
  const resizing = {
    metadata: { name: 'db-0', uid: 'new' },
    spec: { containers: [{ name: 'db', resources: { limits: { cpu: '2' } } }] },
    status: { containerStatuses: [{ name: 'db', resources: { limits: { cpu: '500m' } } }] },
  };
  const parts = {
    runtime,
    meter: new UsageMeter(runtime, {}, { now: () => 0 } as Clock),
    machine: () => ({ cpu: 4, memoryBytes: 1024 }),
    pod: () => resizing,
  } as unknown as ServerParts;
  const text = await (await metricsResponse(parts, new StatsProvider(parts), path)).text();
  return text.match(/^\w.*/gm) ?? [];
}

test('/metrics/resource has no duplicate series, and no node counter that could decrease', async () => {
  expect(await scrape('resource')).toEqual([
    'container_cpu_usage_seconds_total{container="db",namespace="default",pod="db-0"} 1.5',
    'container_memory_working_set_bytes{container="db",namespace="default",pod="db-0"} 100',
    'container_start_time_seconds{container="db",namespace="default",pod="db-0"} 2',
    'node_memory_working_set_bytes 300',
  ]);
});

test('/metrics/cadvisor reports the limits in effect, where they are known', async () => {
  const labels = '{container="db",id="",image="redis",name="new",namespace="default",pod="db-0"}';
  expect((await scrape('cadvisor')).filter((line) => /throttled|quota/.test(line))).toEqual([
    `container_cpu_cfs_throttled_periods_total${labels} 4`,
    `container_cpu_cfs_throttled_seconds_total${labels} 0.25`,
    `container_spec_cpu_quota${labels} 50000`,
  ]);
});
