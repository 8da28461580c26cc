// Reads the resource usage of running containers from their cgroups.

import type { ContainerStats } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import type { Container } from './container.ts';

const decoder = new TextDecoder();

/** Also passes each container's CPU counters to its clock. */
export async function readStats(agent: Agent, running: Container[]): Promise<ContainerStats[]> {
  const names = ['cpu.stat', 'memory.current', 'memory.stat', 'pids.current', 'cpu.pressure'];
  const paths = running.flatMap(({ cgroup }) => names.map((name) => `/sys/fs/cgroup${cgroup}/${name}`));
  const files = await agent.read(paths);
  const textByPath = new Map(paths.map((path, i) => [path, decoder.decode(files[i])]));
  const read = ({ cgroup }: Container, name: string) => textByPath.get(`/sys/fs/cgroup${cgroup}/${name}`) ?? '';
  for (const container of running) {
    container.clock?.record(read(container, 'cpu.stat'), read(container, 'cpu.pressure'));
  }
  return running.map((container) => containerStats(container, (name) => read(container, name)));
}

function containerStats(container: Container, readCgroupFile: (name: string) => string): ContainerStats {
  const counter = (file: string, pattern = /(\d+)/) => Number(pattern.exec(readCgroupFile(file))?.[1] ?? 0);
  const cpuMs = counter('cpu.stat', /usage_usec (\d+)/) / 1000;
  const meteredMs = container.clock?.meter(cpuMs) ?? cpuMs;
  const logDirectory = container.log.replace(/\/[^/]*$/, '');
  return {
    containerId: container.status.id,
    podUid: container.podSandbox.config.metadata.uid,
    cpuUsageNanos: Math.round(meteredMs * 1e6),
    memoryWorkingSetBytes: Math.max(0, counter('memory.current') - counter('memory.stat', /inactive_file (\d+)/)),
    memory: {
      usageBytes: counter('memory.current'),
      rssBytes: counter('memory.stat', /^anon (\d+)/m),
      cacheBytes: counter('memory.stat', /^file (\d+)/m),
    },
    throttling: {
      periods: counter('cpu.stat', /nr_periods (\d+)/),
      throttledPeriods: counter('cpu.stat', /nr_throttled (\d+)/),
      throttledNanos: counter('cpu.stat', /throttled_usec (\d+)/) * 1000,
    },
    cgroup: container.cgroup,
    processCount: counter('pids.current'),
    directories: [`${container.bundle}/upper`, logDirectory],
  };
}
