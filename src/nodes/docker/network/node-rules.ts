// The nftables rules of a Docker node. As on any node, those of kube-proxy and of NetworkPolicies are in the node's
// network namespace, which all its pods' traffic crosses. The host's own rules stay untouched.
// Invariant: a restarted node container gets the rules again before its first pod starts.

import { Serial } from '../../../base/lib/async/serial.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import type { NodeContainer } from '../host/node-container.ts';
import { compile } from '../nftables/compile.ts';
import { modulesOf, withFewerModules } from '../nftables/modules.ts';
import { Ruleset } from '../nftables/ruleset.ts';
import { type Command, formatCommand, parseScript } from '../nftables/script.ts';

/** The agent prints this if the transaction failed. */
const errorLine = /^(?<sequence>\d+) (?<error>.*)$/m;
/** A rule can list thousands of addresses. */
const maxQuoteLength = 500;
const quote = (command: Command) => formatCommand(command).slice(0, maxQuoteLength);
/** The kernel's errors for an expression, a chain type or a netlink subsystem that it lacks, in any C library's words. */
const notAvailable = /No such file or directory|not supported/i;

/** Without a command, the kernel rejected the whole transaction. */
function describeRejection(command: Command | undefined, error: string): string {
  const rejection = `the host's kernel rejected ${command ? `"${quote(command)}"` : 'the rules'}: ${error}`;
  const modules = command ? modulesOf(command) : ['nf_tables'];
  if (modules.length === 0 || !notAvailable.test(error)) return rejection;
  const remedy = 'load it with modprobe, reboot if the kernel was upgraded, or update Docker Desktop or WSL';
  return `the module ${modules.join(' or ')} is probably missing: ${remedy} (${rejection})`;
}

export class NodeRules {
  private readonly host: DockerHost;
  private readonly ruleset = new Ruleset();
  /** The run of the node's container that has that ruleset. Its PID would not do: it can recur after a reboot. */
  private loadedInto: NodeContainer | undefined;
  private readonly work = new Serial();

  constructor(host: DockerHost) {
    this.host = host;
  }

  /** Applies a script in the node's network namespace. Rejects, changing nothing, if it fails. */
  apply(script: string): Promise<void> {
    return this.work.run(async () => {
      const commands = parseScript(script);
      this.ruleset.check(commands);
      const { pid } = await this.replayIfRestarted();
      await this.load(pid, commands);
      for (const command of commands) this.ruleset.record(command);
    });
  }

  /** Applies a script in the network namespace of another process, such as a pod's. */
  applyIn(pid: number, script: string): Promise<void> {
    return this.load(pid, parseScript(script));
  }

  /** Loads the rules again if the node's container was restarted, and so has a new network namespace. */
  async restore(): Promise<void> {
    await this.work.run(() => this.replayIfRestarted());
  }

  private async replayIfRestarted(): Promise<NodeContainer> {
    const node = await this.host.node();
    if (node !== this.loadedInto) await this.load(node.pid, this.ruleset.replay());
    this.loadedInto = node;
    return node;
  }

  /** One transaction in a process's network namespace. */
  private async load(pid: number, generated: readonly Command[]): Promise<void> {
    if (generated.length === 0) return;
    const node = await this.host.node();
    const commands = generated.map((command) => withFewerModules(command, [node.ip, node.network.nodeIp]));
    const output = await runAgent(node, 'nftables', [pid], compile(commands));
    const { sequence, error } = errorLine.exec(output)?.groups ?? {};
    if (error === undefined) return;
    const reason = describeRejection(commands[Number(sequence) - 1], error);
    this.host.docker.log(`nftables: ${reason}`);
    throw new RuntimeError('InvalidArgument', `nftables: ${reason}`);
  }
}
