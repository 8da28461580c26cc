// The host operations that the kubelet and kube-proxy need on a v86 node: networking, packet rules, volumes, probes and
// a shell.

import type { Clock } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex, randomUuid, seededRandom } from '../../base/env/random.ts';
import { crc32 } from '../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { FileStore } from '../../kubernetes/cri/file-store.ts';
import type {
  DiskRequest,
  GrpcProbe,
  HttpProbe,
  Iptables,
  NodeInfo,
  NodeNetworkConfig,
  NodeOs,
  NodePorts,
  ProbeOutcome,
  StagedDisk,
  VolumeDirectory,
  VolumeFile,
} from '../../kubernetes/cri/node-os.ts';
import { initialNodeHosts } from '../../kubernetes/cri/pod-files.ts';
import { type ExecOptions, type ExecResult, type Process, RuntimeError } from '../../kubernetes/cri/runtime.ts';
import type { Machine } from '../machine/machine.ts';
import type { Uplink } from '../network/router.ts';
import { bridge, type PodSandboxes } from './containers/pod-sandboxes.ts';
import { asProcess, dial, tcpProbe } from './containers/process.ts';
import { connectionAttemptRules } from './network/connection-attempts.ts';
import { acceptConnections } from './network/connections.ts';
import { openDatagrams } from './network/datagrams.ts';
import { grpcProbe } from './network/grpc-probe.ts';
import { httpProbe } from './network/http-probe.ts';
import { applyNftables, runWithInput } from './network/nftables.ts';
import { NodeDisks } from './storage/disks.ts';
import { GuestFiles } from './storage/guest-files.ts';
import { PersistentDirectories } from './storage/persistent-directories.ts';
import { atomicWrite, clearWriteCache, groupCommand, subPathCommand } from './storage/volumes.ts';

const podsRoot = '/var/lib/kubelet/pods';
const nodeEnvironment = [
  'PATH=/usr/sbin:/usr/bin:/sbin:/bin',
  'HOME=/root',
  'TERM=xterm',
  'USER=root',
  'ENV=/etc/profile',
];
const mebibyte = 2 ** 20;
const gibibyte = 2 ** 30;
const machineIdHexDigits = 32;
const entropyHexDigits = 64;
const defaultPrefixLength = 16;
const bridgeMtu = '1500';
const bridgeMacPrefix = '02:43';
const dfRow = /^\S+\s+(?<capacity>\d+)\s+\d+\s+(?<available>\d+)\s/gm;
/** /proc/loadavg has "RUNNABLE/TOTAL". */
const totalTasks = /\/(?<count>\d+)/;
const decoder = new TextDecoder();

/** A locally administered MAC address derived from the IPv4 address, as in Docker. */
export function macAddress(ip: string, prefix = '02:42'): string {
  return `${prefix}:${ip
    .split('.')
    .map((part) => Number(part).toString(16).padStart(2, '0'))
    .join(':')}`;
}

export class V86Os implements NodeOs {
  readonly clock: Clock;
  readonly files: GuestFiles;
  private readonly env: Env;
  private readonly machine: Machine;
  private readonly memory: number | undefined;
  private readonly uplink: Uplink | undefined;
  private readonly podSandboxes: PodSandboxes;
  private readonly machineId: string;
  private readonly bootId: string;
  private readonly volumes = new Map<string, string[]>();
  private readonly disks: NodeDisks;
  private readonly directories: PersistentDirectories;
  private network: NodeNetworkConfig | undefined;

  /** `memory`: MiB that pods may use in all, if less than the machine has. `uplink`: set for a node in a rack. */
  constructor(env: Env, machine: Machine, podSandboxes: PodSandboxes, memory?: number, uplink?: Uplink) {
    this.env = env;
    this.machine = machine;
    this.memory = memory;
    this.uplink = uplink;
    this.podSandboxes = podSandboxes;
    // Stable across boots, although the root file system is not persisted.
    const nameHash = crc32(new TextEncoder().encode(env.name));
    this.machineId = randomHex(seededRandom(nameHash), machineIdHexDigits);
    this.bootId = randomUuid(env.random);
    this.clock = machine.clock;
    this.disks = new NodeDisks(machine, env);
    this.directories = new PersistentDirectories(machine, this.disks, env.name);
    this.files = new GuestFiles(machine.agent, new FileStore(env), this.directories);
  }

  async info(): Promise<NodeInfo> {
    const [meminfo] = await this.machine.agent.read(['/proc/meminfo']);
    const kibibytes = Number(/MemTotal:\s+(\d+)/.exec(decoder.decode(meminfo))?.[1] ?? 0);
    return {
      cpu: 1,
      memoryBytes: Math.min(kibibytes * 1024, (this.memory ?? Number.POSITIVE_INFINITY) * mebibyte),
      // Thin-provisioned, so that usual requests can be scheduled. Eviction follows the real space: see disk().
      ephemeralStorageBytes: 20 * gibibyte,
      kernelVersion: this.machine.manifest.kernelVersion,
      osImage: this.machine.manifest.osImage,
      architecture: '386',
      machineId: this.machineId,
      bootId: this.bootId,
    };
  }

  /**
   * Reports the pods' CPU time: the kernel counts machine-wide time in ticks, most of which are lost under emulation.
   */
  async usage(): Promise<{ cpuUsageNanos: number; memoryWorkingSetBytes: number }> {
    const files = await this.machine.agent.read(['/sys/fs/cgroup/kubepods/cpu.stat', '/proc/meminfo']);
    const [cpu = '', memory = ''] = files.map((file) => decoder.decode(file));
    const number = (text: string, pattern: RegExp) => Number(pattern.exec(text)?.[1] ?? 0);
    const kibibytes = number(memory, /MemTotal:\s+(\d+)/) - number(memory, /MemAvailable:\s+(\d+)/);
    return {
      cpuUsageNanos: number(cpu, /usage_usec (\d+)/) * 1000,
      memoryWorkingSetBytes: Math.max(0, kibibytes) * 1024,
    };
  }

  /**
   * All file systems are tmpfs. The smallest, /run with the containers' writable layers, is half the size of memory.
   * While total usage is well below that, /proc/meminfo avoids running df.
   */
  async disk(): Promise<{ capacityBytes: number; availableBytes: number }> {
    const [file] = await this.machine.agent.read(['/proc/meminfo']);
    const bytes = (name: string) =>
      Number(new RegExp(`${name}:\\s+(\\d+)`).exec(decoder.decode(file))?.[1] ?? 0) * 1024;
    const smallest = bytes('MemTotal') / 2;
    const stored = bytes('Shmem');
    const estimate = { capacityBytes: smallest, availableBytes: smallest - stored };
    if (stored < smallest / 2) return estimate;
    const { stdout } = await this.run(['df', '-k', '/', '/run']);
    const lines = decoder.decode(stdout).matchAll(dfRow);
    const systems = [...lines].map(({ groups }) => ({
      capacityBytes: Number(groups?.['capacity']) * 1024,
      availableBytes: Number(groups?.['available']) * 1024,
    }));
    const share = (each: typeof estimate) => each.availableBytes / each.capacityBytes;
    return systems.sort((a, b) => share(a) - share(b))[0] ?? estimate;
  }

  async pids(): Promise<{ capacity: number; available: number }> {
    const files = await this.machine.agent.read([
      '/proc/sys/kernel/pid_max',
      '/proc/sys/kernel/threads-max',
      '/proc/loadavg',
    ]);
    const [pidMax, threadsMax, load = ''] = files.map((file) => decoder.decode(file));
    const capacity = Math.min(Number(pidMax), Number(threadsMax));
    const used = Number(totalTasks.exec(load)?.groups?.['count'] ?? 0);
    return { capacity, available: Math.max(0, capacity - used) };
  }

  async configureNetwork(config: NodeNetworkConfig): Promise<void> {
    const previous = this.network;
    const steps: (string | Uint8Array)[] = ['hostname', config.nodeName];
    if (!previous) {
      const seed = new TextEncoder().encode(randomHex(this.env.random, entropyHexDigits));
      steps.push('clock', String(Math.floor(this.env.clock.now())));
      steps.push('entropy', seed);
      steps.push('mac', 'eth0', macAddress(config.nodeIp));
      steps.push('file', '/etc/machine-id', '444', `${this.machineId}\n`);
      steps.push('file', '/etc/localtime', '644', utcZone);
      // A log collector mounts these, and may be the node's first pod.
      steps.push('mkdir', '/var/log/pods', '755', 'mkdir', '/var/log/containers', '755');
      steps.push('address', 'eth0', `${config.nodeIp}/${this.uplink?.prefix ?? defaultPrefixLength}`);
      steps.push('link-up', 'eth0');
      steps.push('bridge', bridge, bridgeMtu);
      // A bridge without a fixed MAC uses the lowest of its ports. Deleting that pod would leave the others with a
      // stale ARP entry for their gateway.
      steps.push('mac', bridge, macAddress(config.nodeIp, bridgeMacPrefix));
      if (this.memory) steps.push('file', '/sys/fs/cgroup/kubepods/memory.max', '644', String(this.memory * mebibyte));
      // Service addresses need a route before netfilter can rewrite them
      steps.push('route', '0.0.0.0/0', this.uplink?.gateway ?? 'eth0');
    }
    this.podSandboxes.configure(config);
    if (config.podCidr && config.podCidr !== previous?.podCidr)
      steps.push(
        'address',
        bridge,
        `${this.podSandboxes.gateway()}/${config.podCidr.split('/')[1]}`,
        'link-up',
        bridge,
      );
    for (const route of previous?.routes ?? [])
      if (!config.routes.some((desired) => desired.podCidr === route.podCidr))
        steps.push('route-delete', route.podCidr);
    for (const route of config.routes) steps.push('route', route.podCidr, route.via);
    await this.machine.agent.batch(steps);
    if (!previous) await this.files.initializeEtc(initialNodeHosts(config.nodeIp, config.nodeName));
    if (config.podCidr && config.podCidr !== previous?.podCidr)
      await this.applyNftables(masquerade(config) + connectionAttemptRules);
    this.network = config;
  }

  applyNftables(script: string): Promise<void> {
    return applyNftables(this.machine.agent, script);
  }

  readonly iptables: Iptables = {
    save: async () => decoder.decode((await this.run(['iptables-save'])).stdout),
    restore: (rules) => runWithInput(this.machine.agent, ['iptables-restore', '--noflush'], rules),
  };

  readonly ports: NodePorts = {
    accept: (port, signal, take, host = '0.0.0.0') =>
      acceptConnections(this.machine.agent, ['port', String(port), 'host', host], signal, take),
    listen: (port, signal) => openDatagrams(this.machine.agent, port, signal),
  };

  async volumePath(
    podUid: string,
    volumeName: string,
    { medium, sizeLimit, gid }: VolumeDirectory = {},
  ): Promise<string> {
    const path = `${podsRoot}/${podUid}/volumes/${volumeName}`;
    const created = this.volumes.get(podUid) ?? [];
    if (created.includes(path)) return path;
    const mode = gid === undefined ? '777' : '2777';
    const steps = ['mkdir', path, mode];
    if (medium === 'Memory')
      steps.push('mount', 'tmpfs', path, 'tmpfs', `mode=${mode}${sizeLimit ? `,size=${sizeLimit}` : ''}`);
    if (gid !== undefined) steps.push('chown', path, '0', String(gid));
    await this.machine.agent.batch(steps);
    this.volumes.set(podUid, [...created, path]);
    return path;
  }

  async writeVolume(path: string, files: VolumeFile[]): Promise<void> {
    await atomicWrite(this.machine.agent, path, files, this.env.clock.now());
  }

  async readFile(path: string, limitBytes: number): Promise<Uint8Array | undefined> {
    const [content] = await this.machine.agent.read([path], limitBytes);
    return content;
  }

  watchFiles(
    path: string,
    signal: AbortSignal,
    changed: (files: ReadonlyMap<string, Uint8Array>) => void,
  ): Promise<void> {
    return this.files.watch(path, signal, changed);
  }

  async removeVolumes(podUid: string): Promise<void> {
    const steps = (this.volumes.get(podUid) ?? []).flatMap((path) => ['umount', path]);
    this.volumes.delete(podUid);
    clearWriteCache(this.machine.agent, `${podsRoot}/${podUid}`);
    await this.machine.agent.batch([...steps, 'remove', `${podsRoot}/${podUid}`]);
  }

  stageDisk(disk: DiskRequest): Promise<StagedDisk> {
    return this.disks.stage(disk);
  }

  unstageDisk(name: string): Promise<void> {
    return this.disks.unstage(name);
  }

  growDisk(name: string, bytes: number): Promise<void> {
    return this.disks.grow(name, bytes);
  }

  async setVolumeGroup(path: string, gid: number, onlyIfNeeded: boolean): Promise<void> {
    const command = groupCommand(path, gid, onlyIfNeeded);
    const { exitCode, stderr } = await this.machine.agent.run({ command, env: nodeEnvironment });
    if (exitCode !== 0) throw new RuntimeError('Internal', `applyFSGroup failed: ${decoder.decode(stderr).trim()}`);
  }

  async prepareSubPath(path: string, subPath: string): Promise<void> {
    const command = subPathCommand(path, subPath);
    const { exitCode, stderr } = await this.machine.agent.run({ command, env: nodeEnvironment });
    if (exitCode !== 0) throw new RuntimeError('InvalidArgument', decoder.decode(stderr).trim());
  }

  async hostPath(path: string, type: string): Promise<string> {
    await this.files.prepareMount(path);
    await this.directories.keep(path, () => this.prepareHostPath(path, type));
    return path;
  }

  private async prepareHostPath(path: string, type: string): Promise<void> {
    const { agent } = this.machine;
    const check = async (kind: string, name: string) => {
      try {
        await agent.batch(['exists', path, kind]);
      } catch {
        throw new RuntimeError('FailedPrecondition', `hostPath type check failed: ${path} is not a ${name}`);
      }
    };
    switch (type) {
      case 'DirectoryOrCreate':
        await agent.batch(['mkdir', path, '755']).catch(() => {}); // the check reports a failure
        return check('d', 'directory');
      case 'Directory':
        return check('d', 'directory');
      case 'FileOrCreate': {
        const present = await agent.batch(['exists', path, '']).then(
          () => true,
          () => false,
        );
        if (!present) await agent.batch(['file', path, '644', '']).catch(() => {}); // the check reports a failure
        return check('f', 'file');
      }
      case 'File':
        return check('f', 'file');
      case 'Socket':
        return check('s', 'socket file');
      case 'CharDevice':
        return check('c', 'character device');
      case 'BlockDevice':
        return check('b', 'block device');
      default:
        // containerd creates a missing path as a directory. This fails if it is a file, which is mounted as it is.
        await agent.batch(['mkdir', path, '755']).catch(() => {});
    }
  }

  probeHttp(request: HttpProbe): Promise<ProbeOutcome> {
    return httpProbe(this.machine.agent, request);
  }

  probeTcp(host: string, port: number, timeoutSeconds: number, deadline?: AbortSignal): Promise<ProbeOutcome> {
    return tcpProbe(this.machine.agent, { host, port, timeoutSeconds, deadline });
  }

  probeGrpc(probe: GrpcProbe): Promise<ProbeOutcome> {
    return grpcProbe(this.machine.agent, probe);
  }

  dial(host: string, port: number): Promise<Duplex> {
    return dial(this.machine.agent, host, port);
  }

  async run(command: string[]): Promise<ExecResult> {
    const { stdout, stderr, exitCode } = await this.machine.agent.run({ command, env: nodeEnvironment, cwd: '/root' });
    return { stdout, stderr, exitCode };
  }

  async shell(options: ExecOptions): Promise<Process> {
    await this.files.ready('/');
    const stream = this.machine.agent.exec({
      command: options.command,
      env: nodeEnvironment,
      cwd: '/root',
      stdin: options.stdin,
      ...(options.tty ? { terminal: { columns: 80, rows: 24 } } : {}),
    });
    try {
      await stream.started;
    } catch (error) {
      throw new RuntimeError('Internal', messageOf(error));
    }
    const process = asProcess(stream);
    // Its changes are durable, and known to watchers, by the time that the exit is reported.
    return { ...process, exited: process.exited.finally(() => this.files.sync()) };
  }
}

/** Masquerades pod traffic that leaves the cluster, as kind's network does. */
function masquerade({ podCidr, clusterCidr }: NodeNetworkConfig): string {
  return `table ip drydock-masquerade
delete table ip drydock-masquerade
table ip drydock-masquerade {
  chain postrouting {
    type nat hook postrouting priority srcnat + 10; policy accept;
    ip saddr ${podCidr} ip daddr != ${clusterCidr} oifname "eth0" masquerade
  }
}
`;
}

/** A TZif file (RFC 8536) for UTC: no transitions and one time type. Many manifests mount the node's /etc/localtime. */
const utcZone = new TextEncoder().encode(`TZif${'\0'.repeat(35)}\x01\0\0\0\x04${'\0'.repeat(6)}UTC\0`);
