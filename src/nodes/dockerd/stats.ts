// Reads the resource counters of running containers, from their cgroups and network namespaces.

import type { ContainerUsage, UsageSample } from './api.ts';
import type { Daemon } from './daemon.ts';

const decoder = new TextDecoder();
const bytesPerKiB = 1024;
const receivedBytesColumn = 0;
const sentBytesColumn = 8;

const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

/** Bytes, from /proc/PID/net/dev, without the loopback device. */
function networkBytes(text: string): Pick<ContainerUsage, 'receivedBytes' | 'sentBytes'> {
  const devices = [...text.matchAll(/^ *eth\d+: *(.+)/gm)].map(([, counters = '']) => counters.split(/ +/));
  const total = (column: number) => sum(devices.map((counters) => Number(counters[column])));
  return { receivedBytes: total(receivedBytesColumn), sentBytes: total(sentBytesColumn) };
}

/** Bytes, from io.stat. */
function blockBytes(text: string): Pick<ContainerUsage, 'readBytes' | 'writtenBytes'> {
  const total = (pattern: RegExp) => sum([...text.matchAll(pattern)].map(([, bytes]) => Number(bytes)));
  return { readBytes: total(/rbytes=(\d+)/g), writtenBytes: total(/wbytes=(\d+)/g) };
}

/** From /proc/meminfo. */
export const totalMemory = (meminfo: string): number => Number(/MemTotal: +(\d+)/.exec(meminfo)?.[1]) * bytesPerKiB;

export async function sampleUsage({ containers, runtime }: Daemon): Promise<UsageSample> {
  const read = async (...paths: string[]) => (await containers.agent.read(paths)).map((file) => decoder.decode(file));
  const [cgroups, [uptime = '', meminfo = '']] = await Promise.all([
    runtime.stats(),
    read('/proc/uptime', '/proc/meminfo'),
  ]);

  const usage: UsageSample['usage'] = {};
  const readings = containers.list().map(async ({ record, runtime: { podSandbox } }) => {
    const { status, options } = record;
    const cgroup = cgroups.find(({ containerId }) => containerId === status.id);
    if (!cgroup) return;
    const { cgroupParent, hostNetwork } = podSandbox.config;
    const [devices = '', io = ''] = await read(`/proc/${status.pid}/net/dev`, `/sys/fs/cgroup${cgroupParent}/io.stat`);
    usage[status.id] = {
      cpuNanos: cgroup.cpuUsageNanos,
      memoryBytes: cgroup.memoryWorkingSetBytes,
      memoryLimitBytes: Math.min(options.memory || Infinity, totalMemory(meminfo)),
      pids: cgroup.processCount ?? 0,
      ...networkBytes(hostNetwork ? '' : devices),
      ...blockBytes(io),
    };
  });
  await Promise.all(readings);
  return { uptimeSeconds: Number.parseFloat(uptime), usage };
}
