// Pod networking on a Docker host. The engine's network setup takes longer than the rest of a container's start. A
// sandbox therefore starts in the host's network namespace, immediately unshares it (agent/agent.c, "alone"), and is
// attached here to the bridge of the node's Docker network.
// Invariants: an IP belongs to one pod at a time and is reused as late as possible; the engine never allocates these
// IPs (node-requests.ts); attaching is idempotent.

import { type PodSandboxConfig, RuntimeError } from '../../runtime.ts';
import { macAddress } from '../../v86/os.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { podAddresses } from '../host/node-requests.ts';
import { type DockerContainers, type Inspected, sandboxConfigOf, sandboxStatus } from '../runtime/containers.ts';

/** Whether the engine must create the network namespace: only it can publish host ports and set net.* sysctls. */
export const needsEngineNetwork = ({ portMappings = [], sysctls }: PodSandboxConfig): boolean =>
  portMappings.length > 0 || Object.keys(sysctls).some((name) => name.startsWith('net.'));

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
    const { podCidr } = await this.host.node();
    const taken = new Set((await this.containers.list('sandbox')).map((each) => sandboxStatus(each).ip));
    const all = podAddresses(podCidr);
    for (let tries = 0; tries < all.length; tries++) {
      const ip = all[this.nextIndex++ % all.length] as string;
      if (!taken.has(ip)) return ip;
    }
    throw new RuntimeError('Unavailable', `no IP addresses available in range ${podCidr}`);
  }

  /** Assigns the pod's IP, and routes traffic for the API server and other nodes through the node. */
  async join(sandbox: Inspected): Promise<void> {
    const { services, ranges } = this.host;
    const node = await this.host.node();
    const { Pid } = sandbox.State;
    const viaNode = [...ranges, ...(services ? [`${services.apiServer.address}/32`] : [])];
    const routes = viaNode.flatMap((range) => [range, node.ip]);
    if (needsEngineNetwork(sandboxConfigOf(sandbox))) {
      if (routes.length > 0) await runAgent(node, 'pod-routes', [Pid, ...routes]);
      return;
    }
    const { ip } = sandboxStatus(sandbox);
    const interfaceName = `dd${sandbox.Id.slice(0, 12)}`;
    const prefixLength = node.podCidr.split('/')[1];
    const link = [interfaceName, node.bridge, macAddress(ip), `${ip}/${prefixLength}`];
    await runAgent(node, 'pod-link', [Pid, ...link, '0.0.0.0/0', node.gateway, ...routes]);
  }
}
