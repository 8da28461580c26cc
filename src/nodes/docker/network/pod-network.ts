// Pod networking on a Docker node, like the ptp CNI plugin: a veth pair joins each pod to the node's network namespace,
// which routes all of the pod's traffic. Unlike a bridge, that needs no br_netfilter, which Docker may not have loaded.
// The engine's network setup takes longer than the rest of a container's start. A sandbox therefore starts in the
// host's network namespace, and immediately unshares it (agent/agent.c, "alone").
// Invariants: an IP belongs to one pod at a time and is reused as late as possible; the engine never allocates these
// IPs (node-requests.ts); attaching is idempotent.

import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { macAddress } from '../../v86/os.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent, sysctlSteps } from '../host/host-tools.ts';
import { podAddresses } from '../host/node-requests.ts';
import { type DockerContainers, type Inspected, sandboxConfigOf, sandboxStatus } from '../runtime/containers.ts';

/** As in every namespace that Docker creates, any user may bind low ports and ping. */
const defaultSysctls = { 'net.ipv4.ip_unprivileged_port_start': '0', 'net.ipv4.ping_group_range': '0 2147483647' };

/** The agent sets these, because the engine does so only in network namespaces that it creates. */
export const isNetworkSysctl = (name: string): boolean => /^net[./]/.test(name);

/** "net.ipv4.ip_forward" gives "net/ipv4/ip_forward". */
function sysctlPath(name: string): string {
  const path = name.startsWith('net/') ? name : name.replaceAll('.', '/');
  if (path.split('/').includes('..')) throw new RuntimeError('InvalidArgument', `invalid sysctl name "${name}"`);
  return path;
}

export class PodNetwork {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  private nextIndex = 0;

  constructor(host: DockerHost, containers: DockerContainers) {
    this.host = host;
    this.containers = containers;
  }

  /** Allocates a free pod IP. */
  async address(): Promise<string> {
    const { podCidr } = (await this.host.node()).network;
    const taken = new Set((await this.containers.list('sandbox')).map((each) => sandboxStatus(each).ip));
    const all = podAddresses(podCidr);
    for (let tries = 0; tries < all.length; tries++) {
      const ip = all[this.nextIndex++ % all.length] as string;
      if (!taken.has(ip)) return ip;
    }
    throw new RuntimeError('Unavailable', `no IP addresses available in range ${podCidr}`);
  }

  /** Links the pod to the node, whose address on the node's Docker network is the pod's gateway. */
  async join(sandbox: Inspected): Promise<void> {
    const node = await this.host.node();
    const { ip } = sandboxStatus(sandbox);
    const { sysctls, portMappings = [] } = sandboxConfigOf(sandbox);
    const veth = `veth${sandbox.Id.slice(0, 11)}`;
    const settings = Object.entries({ ...defaultSysctls, ...sysctls })
      .filter(([name]) => isNetworkSysctl(name))
      .flatMap(([name, value]) => [sysctlPath(name), value]);
    await runAgent(node, 'pod-link', [sandbox.State.Pid, veth, macAddress(ip), ip, node.ip, ...settings]);
    await node.agent.batch([
      ...['address', veth, `${node.ip}/32`, 'link-up', veth, 'route', `${ip}/32`, veth],
      // Lets connections to a hostPort at the node's 127.0.0.1 reach the pod.
      ...(portMappings.length > 0 ? sysctlSteps(node, { [`net/ipv4/conf/${veth}/route_localnet`]: '1' }) : []),
    ]);
  }
}
