// What a sandbox gets before its first container: the files about its network in /etc, and the ways to Services and to the API server.
//
// Invariant: no container is made without them, also in a sandbox that an earlier run had only started.

import { hostsFile, resolvConf } from '../../pod-files.ts';
import type { DockerHost } from '../host/host.ts';
import type { PodNetwork } from '../network/pod-network.ts';
import type { PodRules } from '../network/pod-rules.ts';
import { type Inspected, sandboxConfigOf, sandboxStatus } from './containers.ts';

export class SandboxSetup {
  private readonly host: DockerHost;
  private readonly rules: PodRules;
  private readonly network: PodNetwork;
  private readonly done = new Map<string, Promise<void>>();

  constructor(host: DockerHost, rules: PodRules, network: PodNetwork) {
    this.host = host;
    this.rules = rules;
    this.network = network;
  }

  /** Once for each sandbox; a failure is tried again with the next call. */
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
    const ip = sandboxStatus(sandbox).ip || node.ip;
    const hostname = config.hostNetwork ? this.host.nodeName : config.hostname;
    const seen = this.host.seen(node, await this.host.podFiles(sandbox.Id));
    const steps = ['mkdir', seen, '755'];
    const texts = {
      hosts: hostsFile(config, ip, hostname),
      hostname: `${hostname}\n`,
      'resolv.conf': resolvConf(config),
    };
    for (const [name, text] of Object.entries(texts)) steps.push('file', `${seen}/${name}`, '644', text);
    const work: Promise<unknown>[] = [node.agent.batch(steps)];
    const { Pid } = sandbox.State;
    if (!config.hostNetwork) {
      work.push(this.network.join(sandbox).then(() => this.rules.add(Pid)));
    }
    await Promise.all(work);
  }

  /** Takes the files away with the sandbox. */
  async remove(sandboxId: string): Promise<void> {
    this.done.delete(sandboxId);
    const node = await this.host.node();
    await node.agent.batch(['remove', this.host.seen(node, await this.host.podFiles(sandboxId))]);
  }
}
