// kube-proxy's rules on a Docker host. They are in the node's own network and in each pod's, where a connection to a Service turns into one to a pod before it
// leaves: the rules of the machine's network are not touched. The host's own `nft` writes them.
//
// Invariant: all networks have the same tables; a new pod gets those of the node before its first container starts.

import { Serial } from '../../env/serial.ts';
import { type DockerContainers, sandboxConfigOf } from './containers.ts';
import type { DockerHost } from './host.ts';
import { runOnHost } from './host-tools.ts';

export class PodRules {
  private readonly host: DockerHost;
  private readonly containers: DockerContainers;
  /** Tables that scripts have named. */
  private readonly tables = new Set<string>();
  /** The script that makes them as they are now; undefined before the first. */
  private rules: string | undefined;
  /** The process whose network has them. */
  private nodePid = 0;
  private readonly work = new Serial();

  constructor(host: DockerHost, containers: DockerContainers) {
    this.host = host;
    this.containers = containers;
  }

  /** Runs a script in the node's network, then in every pod's. Rejects with nft's words if the node's refuses it. */
  apply(script: string): Promise<void> {
    return this.work.run(async () => {
      await this.restore();
      await this.nft(this.nodePid, script);
      for (const [, name] of script.matchAll(/^(?:add |delete )?table ip (\S+)/gm)) this.tables.add(name as string);
      const rules = await this.read();
      this.rules = rules;
      const sandboxes = await this.containers.list('sandbox');
      const pods = sandboxes.filter((sandbox) => sandbox.State.Running && !sandboxConfigOf(sandbox).hostNetwork);
      // a pod that ends meanwhile has no network any more; one that was out of step gets everything anew
      const missed = await this.everywhere(
        pods.map(({ State: { Pid } }) => Pid),
        script,
      );
      if (missed.length > 0) await this.everywhere(missed, rules);
    });
  }

  /** Gives a new pod the node's rules. `pid`: a process in its network. */
  add(pid: number): Promise<void> {
    return this.work.run(async () => {
      await this.restore();
      if (this.rules !== undefined) await this.nft(pid, this.rules);
    });
  }

  /** The node's network is another one after its engine was started anew. */
  private async restore(): Promise<void> {
    const { pid } = await this.host.node();
    if (pid !== this.nodePid && this.rules !== undefined) await this.nft(pid, this.rules);
    this.nodePid = pid;
  }

  private async read(): Promise<string> {
    const parts: string[] = [];
    for (const name of this.tables) {
      parts.push(`add table ip ${name}`, `delete table ip ${name}`);
      // one that was taken away is not there to be listed
      parts.push(await this.run(this.nodePid, ['-s', 'list', 'table', 'ip', name]).catch(() => ''));
    }
    return `${parts.join('\n')}\n`;
  }

  /** Runs a script in the networks of these processes, in one program after the other; resolves with those where it failed. */
  private async everywhere(pids: readonly number[], script: string): Promise<number[]> {
    if (pids.length === 0) return [];
    // a sandbox that has just started is in the machine's network for a moment, and gets its rules when it has left it (sandbox-setup.ts)
    const begins = '[ "/proc/$pid/ns/net" -ef /proc/self/ns/net ]';
    const each = 'printf "%s\\n" "$rules" | nsenter --net="/proc/$pid/ns/net" nft -f - 2>/dev/null || echo "$pid"';
    const loop = `rules=$(cat); for pid; do ${begins} || ${each}; done`;
    const failed = await runOnHost(await this.host.node(), ['sh', '-c', loop, 'sh', ...pids.map(String)], script);
    return failed.split('\n').filter(Boolean).map(Number);
  }

  private async nft(pid: number, script: string): Promise<void> {
    await this.run(pid, ['-f', '-'], script);
  }

  private async run(pid: number, args: string[], input = ''): Promise<string> {
    return runOnHost(await this.host.node(), ['nsenter', `--net=/proc/${pid}/ns/net`, 'nft', ...args], input);
  }
}
