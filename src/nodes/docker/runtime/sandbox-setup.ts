// Prepares a sandbox: its network files in /etc, its link to the node and its hostPorts.
// Invariant: this completes before any container is created, even in a sandbox that an earlier run started.

import { hostsFile, resolvConf } from '../../../kubernetes/cri/pod-files.ts';
import type { DockerHost } from '../host/host.ts';
import type { HostPorts } from '../network/host-ports.ts';
import type { NodeRules } from '../network/node-rules.ts';
import type { PodNetwork } from '../network/pod-network.ts';
import { type Inspected, sandboxConfigOf, sandboxStatus } from './containers.ts';

const hasHostPorts = (sandbox: Inspected) => Boolean(sandboxConfigOf(sandbox).portMappings?.length);

export class SandboxSetup {
  private readonly host: DockerHost;
  private readonly rules: NodeRules;
  private readonly network: PodNetwork;
  private readonly hostPorts: HostPorts;
  private readonly done = new Map<string, Promise<void>>();

  constructor(host: DockerHost, rules: NodeRules, network: PodNetwork, hostPorts: HostPorts) {
    this.host = host;
    this.rules = rules;
    this.network = network;
    this.hostPorts = hostPorts;
  }

  /** Runs once per sandbox. After a failure, the next call retries. */
  ensure(sandbox: Inspected): Promise<void> {
    let done = this.done.get(sandbox.Id);
    if (!done) {
      done = this.prepare(sandbox);
      done.catch(() => this.done.delete(sandbox.Id));
      this.done.set(sandbox.Id, done);
    }
    return done;
  }

  private async prepare(sandbox: Inspected): Promise<void> {
    const node = await this.host.node();
    const config = sandboxConfigOf(sandbox);
    const [nodeHosts] = config.hostNetwork ? await node.agent.read(['/etc/hosts']) : [];
    const hostname = config.hostNetwork ? this.host.nodeName : config.hostname;
    const directory = this.host.pathInNode(node, await this.host.podFiles(sandbox.Id));
    const steps = ['mkdir', directory, '755'];
    // A pod without nameservers, as with dnsPolicy Default, uses the node's.
    const servers = config.dns.servers.length > 0 ? config.dns.servers : [node.ip];
    const texts = {
      hosts: hostsFile(config, sandboxStatus(sandbox).ip, nodeHosts),
      hostname: `${hostname}\n`,
      'resolv.conf': resolvConf({ ...config, dns: { ...config.dns, servers } }),
    };
    for (const [name, text] of Object.entries(texts)) steps.push('file', `${directory}/${name}`, '644', text);
    await Promise.all([
      node.agent.batch(steps),
      this.rules.restore(),
      config.hostNetwork ? undefined : this.network.join(sandbox),
    ]);
    if (hasHostPorts(sandbox)) await this.hostPorts.sync(sandbox.Id);
  }

  /** Releases the hostPorts of a sandbox that has stopped. */
  async release(sandbox: Inspected): Promise<void> {
    if (hasHostPorts(sandbox)) await this.hostPorts.sync();
  }

  /** Removes the sandbox's files. */
  async remove(sandboxId: string): Promise<void> {
    this.done.delete(sandboxId);
    const node = await this.host.node();
    await node.agent.batch(['remove', this.host.pathInNode(node, await this.host.podFiles(sandboxId))]);
  }
}
