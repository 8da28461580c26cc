// Pod sandboxes of a v86 node: shared namespaces pinned by files in the guest, a veth pair on the node's bridge and an
// IP address from the pod CIDR.
// Invariant: an IP address belongs to exactly one pod sandbox from runPodSandbox until stopPodSandbox.

import type { Env } from '../../../base/env/env.ts';
import { randomHex } from '../../../base/env/random.ts';
import type { SocketAddress } from '../../../kubernetes/cri/inspection.ts';
import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import { hostsFile, resolvConf } from '../../../kubernetes/cri/pod-files.ts';
import {
  type PodBounds,
  type PodSandboxConfig,
  type PodSandboxStatus,
  RuntimeError,
} from '../../../kubernetes/cri/runtime.ts';
import { AddressPool } from '../../hollow/addresses.ts';
import type { Agent } from '../../machine/agent.ts';
import { HostPorts } from '../network/host-ports.ts';

export const bridge = 'cni0';

const idHexDigits = 64;
const defaultMtu = 1500;
const defaultPeriodMicroseconds = 100_000;
const SIGKILL = '9';
const lastOctetAndPrefix = /\d+\/\d+$/;

/**
 * The kernel caches /proc and /sys dentries of deleted pods, 3.5 KiB each, until memory runs low. They are dropped
 * after this many removals.
 */
const removalsPerCacheDrop = 100;
const dropDentries = ['file', '/proc/sys/vm/drop_caches', '200', '2'];

export interface PodSandboxRecord {
  status: PodSandboxStatus;
  config: PodSandboxConfig;
  /** On the node: net, uts, ipc, hosts, hostname, resolv.conf, shm. */
  directory: string;
  hostname: string;
  /** Holds the shared process namespace; 0 if there is none. */
  pausePid: number;
  listenersAtStop?: SocketAddress[] | undefined;
  /** Set once network teardown has started. */
  stopped?: Promise<void>;
}

export class PodSandboxes {
  private readonly env: Env;
  private readonly agent: Agent;
  private readonly bridge: string;
  private readonly all = new Map<string, PodSandboxRecord>();
  private readonly ports: HostPorts;
  private network: NodeNetworkConfig | undefined;
  private pool: AddressPool | undefined;
  private removed = 0;

  constructor(env: Env, agent: Agent, bridgeName = bridge) {
    this.bridge = bridgeName;
    this.env = env;
    this.agent = agent;
    this.ports = new HostPorts(agent, bridgeName);
  }

  configure(network: NodeNetworkConfig): void {
    if (network.podCidr !== this.network?.podCidr)
      this.pool = network.podCidr ? new AddressPool(network.podCidr) : undefined;
    this.network = network;
  }

  /** The node's first pod address: the pods' gateway. */
  gateway(): string {
    return (this.network?.podCidr ?? '0.0.0.0/0').replace(lastOctetAndPrefix, '1');
  }

  get(id: string): PodSandboxRecord | undefined {
    return this.all.get(id);
  }

  list(): PodSandboxRecord[] {
    return [...this.all.values()];
  }

  async run(config: PodSandboxConfig): Promise<string> {
    const { network, pool } = this;
    if (!network || (!config.hostNetwork && !pool))
      throw new RuntimeError(
        'Unavailable',
        'failed to setup network for sandbox: cni plugin not initialized: the node has no pod CIDR',
      );
    const id = randomHex(this.env.random, idHexDigits);
    const directory = `/run/sandboxes/${id}`;
    const ip = config.hostNetwork || !pool ? '' : pool.allocate();
    const hostname = config.hostNetwork ? network.nodeName : config.hostname;
    const prefix = network.podCidr.split('/')[1] ?? '24';
    try {
      const namespaces = ['dir', directory, 'hostname', hostname];
      if (config.hostNetwork) namespaces.push('hostnetwork', '1');
      else
        namespaces.push(
          ...['ip', `${ip}/${prefix}`],
          ...['gateway', this.gateway()],
          ...['link', `veth${id.slice(0, 8)}`],
          ...['bridge', this.bridge],
          ...['mtu', String(config.mtu ?? defaultMtu)],
        );
      if (config.shareProcessNamespace) namespaces.push('sharepid', '1');
      for (const [key, value] of Object.entries(config.sysctls))
        namespaces.push('sysctl', `${key.replaceAll('.', '/')}=${value}`);
      const [nodeHosts] = config.hostNetwork ? await this.agent.read(['/etc/hosts']) : [];
      const [created] = await Promise.all([
        this.agent.open(['sandbox', ...namespaces]).result,
        this.agent.batch([
          ...['mkdir', `${directory}/shm`, '1777'],
          ...['mount', 'shm', `${directory}/shm`, 'tmpfs', 'mode=1777,size=65536k'],
          ...['file', `${directory}/hostname`, '644', `${hostname}\n`],
          ...['file', `${directory}/hosts`, '644', hostsFile(config, ip, nodeHosts)],
          ...['file', `${directory}/resolv.conf`, '644', resolvConf(config)],
          ...cgroupSteps(config),
        ]),
      ]);
      if (ip) await this.ports.add(id, ip, config.portMappings ?? []);
      this.all.set(id, {
        status: {
          id,
          metadata: config.metadata,
          state: 'ready',
          createdAt: this.env.clock.now(),
          ip,
          labels: config.labels,
          annotations: config.annotations,
        },
        config,
        directory,
        hostname,
        pausePid: Number(created.get('pid') ?? 0),
      });
      return id;
    } catch (error) {
      if (ip) pool?.release(ip);
      await this.agent.batch(teardown(directory)).catch(() => {});
      await this.removeFiles(directory, config).catch(() => {});
      throw new RuntimeError('Internal', `failed to create sandbox: ${error instanceof Error ? error.message : error}`);
    }
  }

  async resize(podSandbox: PodSandboxRecord, resources: PodBounds): Promise<void> {
    const config = { ...podSandbox.config, resources };
    if (cgroupSteps(config).join() !== cgroupSteps(podSandbox.config).join())
      await this.agent.batch(cgroupSteps(config));
    podSandbox.config = config;
  }

  /** Releases the network once, after the containers have exited. After a failure, the next call retries. */
  stop(podSandbox: PodSandboxRecord): Promise<void> {
    podSandbox.status.state = 'notready';
    podSandbox.stopped ??= this.releaseNetwork(podSandbox).catch((error) => {
      delete podSandbox.stopped;
      throw error;
    });
    return podSandbox.stopped;
  }

  private async releaseNetwork(podSandbox: PodSandboxRecord): Promise<void> {
    const steps = podSandbox.pausePid > 0 ? ['kill', String(podSandbox.pausePid), SIGKILL] : [];
    await this.agent.batch([...steps, ...teardown(podSandbox.directory)]);
    await this.ports.remove(podSandbox.status.id);
    if (podSandbox.status.ip) this.pool?.release(podSandbox.status.ip);
  }

  async remove(podSandbox: PodSandboxRecord): Promise<void> {
    await this.stop(podSandbox);
    await this.removeFiles(podSandbox.directory, podSandbox.config);
    this.all.delete(podSandbox.status.id);
    // Twice, because a recently referenced dentry survives one pass.
    if (++this.removed % removalsPerCacheDrop === 0) await this.agent.batch([...dropDentries, ...dropDentries]);
  }

  /** The pod's cgroup stays while another of its sandboxes has containers in it. */
  private async removeFiles(directory: string, { cgroupParent }: PodSandboxConfig): Promise<void> {
    await this.agent.batch(['remove', directory]);
    await this.agent.batch(['rmdir', `/sys/fs/cgroup${cgroupParent}`]).catch(() => {});
  }
}

const teardown = (directory: string) =>
  ['net', 'uts', 'ipc', 'shm'].flatMap((name) => ['umount', `${directory}/${name}`]);

/** Agent steps that create the pod's cgroup and set its limits. */
function cgroupSteps({ cgroupParent, resources }: PodSandboxConfig): string[] {
  if (!resources) return [];
  const { cpuQuota, cpuPeriod = defaultPeriodMicroseconds, memoryLimitInBytes, pids } = resources;
  const files = {
    'cpu.max': cpuQuota && `${cpuQuota} ${cpuPeriod}`,
    'memory.max': memoryLimitInBytes,
    'pids.max': pids,
  };
  const path = `/sys/fs/cgroup${cgroupParent}`;
  return [
    ...['mkdir', path, '755'],
    ...Object.entries(files).flatMap(([name, value]) =>
      value ? ['file', `${path}/${name}`, '644', String(value)] : [],
    ),
  ];
}
