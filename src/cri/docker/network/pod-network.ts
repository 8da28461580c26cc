// The networks of pods on a Docker host. One that the engine makes takes it longer than all else of a container's start. So a sandbox starts in the machine's own, leaves
// it for an empty one before it does anything (agent/agent.c, "alone"), and is plugged into the bridge of the node's Docker network here.
//
// Invariants: an address is one pod's at a time, and rests for long before another gets it; the engine gives out none of these (node-requests.ts); what is plugged in
// already stays so.

import { type PodSandboxConfig, RuntimeError } from '../../runtime.ts';
import { macAddress } from '../../v86/os.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { podAddresses } from '../host/node-requests.ts';
import { type DockerContainers, type Inspected, sandboxConfigOf, sandboxStatus } from '../runtime/containers.ts';

/** Whether the engine must make it, as only that opens ports of the machine and sets what holds for a network. */
export const isEngines = ({ portMappings = [], sysctls }: PodSandboxConfig): boolean =>
  portMappings.length > 0 || Object.keys(sysctls).some((name) => name.startsWith('net.'));

export class PodNetwork {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  private given = 0;

  constructor(host: DockerHost, containers: DockerContainers) {
    this.host = host;
    this.containers = containers;
  }

  /** One that no pod of the node has. */
  async address(): Promise<string> {
    const { podCidr } = await this.host.node();
    const taken = new Set((await this.containers.list('sandbox')).map((each) => sandboxStatus(each).ip));
    const all = podAddresses(podCidr);
    for (let tries = 0; tries < all.length; tries++) {
      const ip = all[this.given++ % all.length] as string;
      if (!taken.has(ip)) return ip;
    }
    throw new RuntimeError('Unavailable', `no IP addresses available in range ${podCidr}`);
  }

  /** Gives a pod its address, and the way to the API server and to other nodes, which is by the node. */
  async join(sandbox: Inspected): Promise<void> {
    const { services, ranges } = this.host;
    const node = await this.host.node();
    const { Pid } = sandbox.State;
    const behind = [...ranges, ...(services ? [`${services.apiServer.address}/32`] : [])];
    const routes = behind.flatMap((range) => [range, node.ip]);
    if (isEngines(sandboxConfigOf(sandbox))) {
      if (routes.length > 0) await runAgent(node, 'pod-routes', [Pid, ...routes]);
      return;
    }
    const { ip } = sandboxStatus(sandbox);
    const link = [`dd${sandbox.Id.slice(0, 12)}`, node.bridge, macAddress(ip), `${ip}/${node.podCidr.split('/')[1]}`];
    await runAgent(node, 'pod-link', [Pid, ...link, '0.0.0.0/0', node.gateway, ...routes]);
  }
}
