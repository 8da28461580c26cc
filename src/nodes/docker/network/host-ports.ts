// The hostPorts of a Docker node's pods: at the node's addresses, as on a Linux node, and published on the computer.

import { Serial } from '../../../base/lib/async/serial.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { hostPortRules } from '../../v86/network/host-ports.ts';
import type { DockerHost } from '../host/host.ts';
import { type DockerContainers, sandboxConfigOf, sandboxStatus } from '../runtime/containers.ts';
import type { NodeRules } from './node-rules.ts';
import { loopback, PortForwarders } from './port-forwarders.ts';

export class HostPorts {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  private readonly rules: NodeRules;
  private readonly forwarders: PortForwarders;
  private readonly work = new Serial();

  constructor(host: DockerHost, containers: DockerContainers, rules: NodeRules) {
    this.host = host;
    this.containers = containers;
    this.rules = rules;
    this.forwarders = new PortForwarders(host, rules, 'host-port');
  }

  /**
   * Syncs the ports with the running sandboxes. On a node that stands for the engine's host, rejects if a port of the
   * sandbox `starting` cannot be published. A node that shares its engine has no claim to the computer's ports: it
   * publishes them as it does those of Services, through published-ports.ts.
   */
  sync(starting?: string): Promise<void> {
    return this.work.run(async () => {
      const sandboxes = (await this.containers.list('sandbox')).filter(({ State }) => State.Running);
      const mapped = sandboxes.flatMap((sandbox) => {
        const { hostNetwork, portMappings = [] } = sandboxConfigOf(sandbox);
        const { id, ip } = sandboxStatus(sandbox);
        return hostNetwork ? [] : portMappings.map((mapping) => ({ ...mapping, id, ip }));
      });
      await this.rules.apply(hostPortRules(mapped));
      if (this.host.settings.publish) return;
      const errors = await this.forwarders.set(
        mapped.map(({ protocol, hostIp, hostPort, containerPort, ip }) => ({
          protocol,
          localIp: hostIp || loopback,
          localPort: hostPort,
          ip,
          port: containerPort,
        })),
      );
      const error = errors.find((each, i) => each && mapped[i]?.id === starting);
      if (error) throw new RuntimeError('Unavailable', `cannot publish a hostPort: ${error.message}`);
    });
  }
}
