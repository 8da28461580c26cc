// kube-proxy's rules on a Docker host. They are loaded into the network namespaces of the node and of each pod, so
// Service traffic is translated before it leaves the pod and the host's rules stay untouched.
// Invariant: all these namespaces have the same tables; a new pod gets them before its first container starts.

import { Serial } from '../../../lib/async/serial.ts';
import { RuntimeError } from '../../runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { compile } from '../nftables/compile.ts';
import { Ruleset } from '../nftables/ruleset.ts';
import { type Command, formatCommand, parseScript } from '../nftables/script.ts';
import { type DockerContainers, sandboxConfigOf } from '../runtime/containers.ts';

/** The agent prints one such line for each process whose transaction failed. */
const errorLine = /^(?<pid>\d+) (?<sequence>\d+) (?<error>.*)$/gm;

export class PodRules {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  private readonly ruleset = new Ruleset();
  /** The process whose network namespace has that ruleset. */
  private nodePid = 0;
  private readonly work = new Serial();

  constructor(host: DockerHost, containers: DockerContainers) {
    this.host = host;
    this.containers = containers;
  }

  /**
   * Applies a script in the node's network namespace, then in every pod's. Rejects, changing nothing, if it fails in
   * the node's.
   */
  apply(script: string): Promise<void> {
    return this.work.run(async () => {
      const commands = parseScript(script);
      this.ruleset.check(commands);
      await this.restore();
      await this.loadOrThrow(this.nodePid, commands);
      for (const command of commands) this.ruleset.record(command);
      const pids = (await this.containers.list('sandbox'))
        .filter((sandbox) => sandbox.State.Running && !sandboxConfigOf(sandbox).hostNetwork)
        .map(({ State }) => State.Pid);
      // A pod that is out of sync gets whole tables. If that fails too, it has exited, or is still starting and gets
      // them from `add`.
      const failed = await this.load(pids, commands);
      if (failed.size > 0) await this.load([...failed.keys()], this.ruleset.replay());
    });
  }

  /** Gives a new pod the node's rules. `pid`: a process in its network namespace. */
  add(pid: number): Promise<void> {
    return this.work.run(async () => {
      await this.restore();
      await this.loadOrThrow(pid, this.ruleset.replay());
    });
  }

  /** The node has a new network namespace after the engine restarts. */
  private async restore(): Promise<void> {
    const { pid } = await this.host.node();
    if (pid !== this.nodePid) await this.loadOrThrow(pid, this.ruleset.replay());
    this.nodePid = pid;
  }

  private async loadOrThrow(pid: number, commands: readonly Command[]): Promise<void> {
    const error = (await this.load([pid], commands)).get(pid);
    if (!error) return;
    this.host.docker.log(`nftables: ${error}`);
    throw new RuntimeError('InvalidArgument', `nftables: ${error}`);
  }

  /** One transaction in each process's network namespace. Resolves with the errors by process. */
  private async load(pids: readonly number[], commands: readonly Command[]): Promise<Map<number, string>> {
    const errors = new Map<number, string>();
    if (pids.length === 0 || commands.length === 0) return errors;
    const output = await runAgent(await this.host.node(), 'nftables', pids, compile(commands));
    for (const { groups } of output.matchAll(errorLine)) {
      const { pid, sequence, error = '' } = groups ?? {};
      const command = commands[Number(sequence) - 1];
      errors.set(Number(pid), command ? `the host's kernel rejected "${formatCommand(command)}": ${error}` : error);
    }
    return errors;
  }
}
