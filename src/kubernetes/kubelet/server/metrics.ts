// GET /metrics, /metrics/cadvisor, /metrics/resource and /metrics/probes. Upstream: pkg/kubelet/metrics and cAdvisor.
// Unlike upstream's, samples have no timestamps: Prometheus runs on a node whose clock can differ from the cluster's,
// and would drop them as out of bounds.

import { expositionType, formatFamily, type Labels, type Sample } from '../../../base/lib/exposition.ts';
import type { LinuxContainerResources } from '../../cri/runtime.ts';
import { linuxResources } from '../containers/resources.ts';
import { findSpecContainer } from '../pods/pod.ts';
import type { MeasuredContainer, NodeStats, StatsProvider } from '../stats/provider.ts';
import { type ContainerWithIo, diskFamilies, networkFamilies } from './cadvisor-io.ts';
import { HttpError, type ServerParts } from './parts.ts';

type Measured = ContainerWithIo & { limits?: LinuxContainerResources };

/** A container has no sample if `read` returns undefined. */
type ContainerFamily = [name: string, help: string, read: (container: Measured) => number | undefined];

const seconds = (nanos: number | undefined) => nanos && nanos / 1e9;

/** cAdvisor reports throttling only for a container with a CPU limit. */
const cfs = ({ limits, throttling }: Measured) => (limits?.cpuQuota ? throttling : undefined);

const cpuUsage = 'container_cpu_usage_seconds_total';

const usageFamilies: ContainerFamily[] = [
  [cpuUsage, 'CPU time used.', (c) => seconds(c.cpuUsageNanos)],
  ['container_memory_working_set_bytes', 'Memory in use, without inactive cache.', (c) => c.memoryWorkingSetBytes],
  ['container_start_time_seconds', 'Unix time of the start.', (c) => Math.floor(c.status.startedAt / 1000)],
];

const memoryFamilies: ContainerFamily[] = [
  ['container_memory_cache', 'Page cache, in bytes.', (c) => c.memory?.cacheBytes],
  ['container_memory_rss', 'Anonymous memory, in bytes.', (c) => c.memory?.rssBytes],
  ['container_memory_usage_bytes', 'Memory in use, with all of its cache.', (c) => c.memory?.usageBytes],
];

const limitFamilies: ContainerFamily[] = [
  ['container_cpu_cfs_periods_total', 'CFS periods in which it was runnable.', (c) => cfs(c)?.periods],
  ['container_cpu_cfs_throttled_periods_total', 'CFS periods with throttling.', (c) => cfs(c)?.throttledPeriods],
  ['container_cpu_cfs_throttled_seconds_total', 'Time spent throttled.', (c) => seconds(cfs(c)?.throttledNanos)],
  ['container_spec_cpu_period', 'CFS period in microseconds.', (c) => c.limits?.cpuPeriod],
  ['container_spec_cpu_quota', 'CPU limit in microseconds per period.', (c) => c.limits?.cpuQuota],
  ['container_spec_memory_limit_bytes', 'Memory limit, or 0.', (c) => c.limits && (c.limits.memoryLimitInBytes ?? 0)],
];

const family = (name: string, help: string, samples: [Labels, number | undefined][]) =>
  formatFamily(
    { name, help, type: name.endsWith('_total') ? 'counter' : 'gauge' },
    samples.filter((sample) => sample[1] !== undefined) as Sample[],
  );

const containerFamilies = (
  families: ContainerFamily[],
  containers: Measured[],
  labelsOf: (container: Measured, family: string) => Labels,
) =>
  families.map(([name, help, read]) =>
    family(
      name,
      help,
      containers.map((container) => [labelsOf(container, name), read(container)]),
    ),
  );

/** The limits in effect. During a resize, the status has them and the spec does not. */
function limitsOf(parts: ServerParts, { namespace, pod: podName, podUid, name }: MeasuredContainer) {
  const pod = parts.pod(namespace, podName);
  const container = pod?.metadata.uid === podUid && findSpecContainer(pod, name)?.container;
  if (!container) return undefined;
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const status = [...containerStatuses, ...initContainerStatuses].find((each) => each.name === name);
  return linuxResources(pod, { ...container, resources: status?.resources ?? container.resources }, Infinity);
}

const cadvisorLabels = ({ name, cgroup, io, status, namespace, pod }: ContainerWithIo, metric?: string): Labels => ({
  container: name,
  ...(metric === cpuUsage && { cpu: 'total' }),
  id: cgroup ?? io?.cgroup,
  image: status.image,
  name: status.id,
  namespace,
  pod,
});

async function cadvisorMetrics(parts: ServerParts, stats: StatsProvider): Promise<string[]> {
  const [usage, ioStats] = await Promise.all([stats.read(), parts.runtime.ioStats()]);
  const ioById = new Map(ioStats.map((io) => [io.containerId, io]));
  const containers = usage.containers.map((container) => ({
    ...container,
    limits: limitsOf(parts, container),
    io: ioById.get(container.containerId),
  }));
  const machine = parts.machine();
  return [
    ...containerFamilies([...usageFamilies, ...memoryFamilies, ...limitFamilies], containers, cadvisorLabels),
    ...diskFamilies(containers, cadvisorLabels),
    ...networkFamilies(containers),
    family('machine_cpu_cores', 'Logical CPUs.', [[{}, machine.cpu]]),
    family('machine_memory_bytes', 'Installed memory.', [[{}, machine.memoryBytes]]),
  ];
}

function resourceMetrics({ node, containers }: NodeStats): string[] {
  // A force-deleted pod can briefly run beside its successor of the same name, whose series would be duplicates.
  const newest = new Map(
    containers
      .toSorted((a, b) => a.status.startedAt - b.status.startedAt)
      .map((each) => [`${each.namespace}/${each.pod}/${each.name}`, each]),
  );
  const labelsOf = ({ name, namespace, pod }: Measured) => ({ container: name, namespace, pod });
  return [
    ...containerFamilies(usageFamilies, [...newest.values()], labelsOf),
    family('node_cpu_usage_seconds_total', 'CPU time used.', [[{}, seconds(node.cpuUsageNanos)]]),
    family('node_memory_working_set_bytes', 'Memory in use.', [[{}, node.memoryWorkingSetBytes]]),
  ];
}

async function kubeletMetrics({ runtime, nodeName }: ServerParts): Promise<string[]> {
  const [sandboxes, containers] = await Promise.all([runtime.listPodSandboxes(), runtime.listContainers()]);
  return [
    family('kubelet_node_name', "The node's name, as a label. Always 1.", [[{ node: nodeName }, 1]]),
    family(
      'kubelet_running_containers',
      'Containers by state.',
      [...Map.groupBy(containers, ({ state }) => state)].map(([state, all]) => [
        { container_state: state },
        all.length,
      ]),
    ),
    family('kubelet_running_pods', 'Pods with a running sandbox.', [
      [{}, sandboxes.filter(({ state }) => state === 'ready').length],
    ]),
  ];
}

const probeMetrics = (parts: ServerParts): string[] => [
  family('prober_probe_total', 'Probes by type and result.', parts.probeCounts()),
];

/** @param path what follows /metrics/ */
export async function metricsResponse(parts: ServerParts, stats: StatsProvider, path: string): Promise<Response> {
  let families: string[];
  if (path === '') families = await kubeletMetrics(parts);
  else if (path === 'cadvisor') families = await cadvisorMetrics(parts, stats);
  else if (path === 'probes') families = probeMetrics(parts);
  else if (path === 'resource') families = resourceMetrics(await stats.read());
  else throw new HttpError(404, '404 page not found');
  return new Response(families.join(''), { headers: { 'Content-Type': expositionType } });
}
