// The network and disk counters of running containers, from the kernel's files, which cAdvisor reads too.

import type { ContainerIoStats, ContainerStatus, DiskStats, InterfaceStats } from '../../kubernetes/cri/runtime.ts';
import type { Agent } from '../machine/agent.ts';

type Reader = Pick<Agent, 'read'>;

const decoder = new TextDecoder();
/** cAdvisor leaves these out too. A pod sees the last two only with hostNetwork. */
const ignoredInterface = /^(lo$|veth|docker)/;
/** Linux creates these in every network namespace once their modules are loaded. */
const fallbackTunnel = /^(tunl|gre|gretap|erspan|sit|ip_vti|ip6_vti|ip6tnl|ip6gre)0$/;

async function readTexts(agent: Reader, paths: string[]): Promise<string[]> {
  return (await agent.read(paths)).map((bytes) => decoder.decode(bytes));
}

const rowsOf = (text: string) => text.split('\n').map((line) => line.trim().split(/\s+/));

/** Parses /proc/PID/net/dev. */
function interfacesIn(text: string): InterfaceStats[] {
  const transmitColumn = 8;
  return [...text.matchAll(/^ *([^\s:]+):(.*)$/gm)].flatMap(([, name = '', columns = '']) => {
    if (ignoredInterface.test(name) || fallbackTunnel.test(name)) return [];
    const counters = columns.trim().split(/\s+/).map(Number);
    const direction = ([bytes = 0, packets = 0, errors = 0, dropped = 0]: number[]) => ({
      bytes,
      packets,
      errors,
      dropped,
    });
    return { name, receive: direction(counters), transmit: direction(counters.slice(transmitColumn)) };
  });
}

/** The cgroup that counts I/O, from /proc/PID/cgroup. A reader in another cgroup namespace sees it behind "/..". */
function ioCgroupIn(text: string): { path: string; isV1: boolean } | undefined {
  const v1 = /^\d+:blkio:(?:\/\.\.)*(?<path>.*)$/m.exec(text)?.groups?.['path'];
  const path = v1 ?? /^0::(?:\/\.\.)*(?<path>.*)$/m.exec(text)?.groups?.['path'];
  return path ? { path, isV1: v1 !== undefined } : undefined;
}

/** Parses io.stat of cgroup v2: "8:0 rbytes=4096 wbytes=0 rios=1 wios=0". */
function disksOfV2(text: string): DiskStats[] {
  return rowsOf(text).flatMap(([device = '', ...fields]) => {
    const values = new Map(fields.map((field) => field.split('=') as [string, string]));
    if (!values.has('rbytes')) return [];
    const value = (name: string) => Number(values.get(name) ?? 0);
    return {
      device,
      reads: value('rios'),
      readBytes: value('rbytes'),
      writes: value('wios'),
      writtenBytes: value('wbytes'),
    };
  });
}

/** Parses the two files of cgroup v1: "8:0 Read 4096". */
function disksOfV1(bytes: string, operations: string): DiskStats[] {
  const counter = (text: string, device: string, kind: string) =>
    Number(rowsOf(text).find((row) => row[0] === device && row[1] === kind)?.[2] ?? 0);
  return rowsOf(bytes)
    .filter(([, kind]) => kind === 'Read')
    .map(([device = '']) => ({
      device,
      reads: counter(operations, device, 'Read'),
      readBytes: counter(bytes, device, 'Read'),
      writes: counter(operations, device, 'Write'),
      writtenBytes: counter(bytes, device, 'Write'),
    }));
}

async function disksOf(agent: Reader, root: string, { path, isV1 }: { path: string; isV1: boolean }) {
  const files = isV1
    ? [`/blkio${path}/blkio.throttle.io_service_bytes`, `/blkio${path}/blkio.throttle.io_serviced`]
    : [`${path}/io.stat`];
  const [first = '', second = ''] = await readTexts(
    agent,
    files.map((file) => `${root}/sys/fs/cgroup${file}`),
  );
  return isV1 ? disksOfV1(first, second) : disksOfV2(first);
}

/** @param root the path under which the agent finds the machine's root directory */
export async function readIoStats(
  agent: Reader,
  root: string,
  containers: readonly Pick<ContainerStatus, 'id' | 'pid'>[],
): Promise<ContainerIoStats[]> {
  const [diskstats = ''] = await readTexts(agent, ['/proc/diskstats']);
  const deviceNames = new Map(rowsOf(diskstats).map(([major, minor, name]) => [`${major}:${minor}`, `/dev/${name}`]));
  return Promise.all(
    containers.map(async ({ id, pid }) => {
      const [netDev = '', cgroups = ''] = await readTexts(agent, [`/proc/${pid}/net/dev`, `/proc/${pid}/cgroup`]);
      const cgroup = ioCgroupIn(cgroups);
      const disks = cgroup ? await disksOf(agent, root, cgroup) : [];
      return {
        containerId: id,
        cgroup: cgroup?.path,
        interfaces: interfacesIn(netDev),
        disks: disks.map((disk) => ({ ...disk, device: deviceNames.get(disk.device) ?? disk.device })),
      };
    }),
  );
}
