// The units and the control plane run beside the guest. These commands show them where learners look for them.

import { bool } from '../../../base/command/flags.ts';
import { components } from '../../../cluster/config/config.ts';
import { installedVersion } from '../../../cluster/kubeadm-files/versions.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import type { UnitStatus } from '../../../cluster/systemd/manager.ts';
import type { ContainerConfig } from '../../../kubernetes/cri/runtime.ts';
import { type CommandContext, capture, out, type ShellCommand } from '../../command.ts';
import { callUnits, nodeCli } from '../node-cli.ts';

type HostProcess = Pick<UnitStatus, 'name' | 'pid' | 'argv'>;

const stopTimeoutSeconds = 30;
const killSignal = /^-?((SIG)?KILL|9)$/;
/** pgrep's -a and -l. */
const listOption = /^-\w*[al]/;
/** The options of forms such as `ps aux` and `ps -ef`. */
const commonPsOptions = /^-?[Aaefuwx]+$/;

const isComponent = (name: string | undefined) => components.some((component) => component === name);

/** A control plane component has the PID of its container's placeholder process. */
export async function hostProcesses(node: NodeClient, run: CommandContext): Promise<HostProcess[]> {
  const units = await callUnits<UnitStatus[]>({ node, run }, '');
  const processes: HostProcess[] = units.filter(({ sub }) => sub === 'running');
  if (!run.io.cluster?.config.kubeadm || !processes.some(({ name }) => name === 'containerd')) return processes;
  for (const { id, pid, state, metadata } of await node.runtime.listContainers()) {
    if (state !== 'running' || !isComponent(metadata.name)) continue;
    const { command = [], args = [] } = await callUnits<ContainerConfig>({ node, run }, `/containerd/config?id=${id}`);
    processes.push({ name: metadata.name, pid, argv: [...command, ...args] });
  }
  return processes;
}

/** Runs `ps`, `pgrep`, `pidof` or `killall`. Resolves with undefined if the arguments do not concern these processes. */
export async function listProcesses(
  name: string,
  args: string[],
  run: CommandContext,
  node: NodeClient,
): Promise<number | undefined> {
  if (name === 'killall') {
    const component = args.find(isComponent);
    if (!component) return undefined;
    const containers = await node.runtime.listContainers();
    const found = containers.find(({ state, metadata }) => state === 'running' && metadata.name === component);
    if (!found) throw new Error(`${component}: no process found`);
    const isForced = args.some((arg) => killSignal.test(arg));
    await node.runtime.stopContainer(found.id, isForced ? 0 : stopTimeoutSeconds);
    return 0;
  }
  if (name !== 'ps') {
    const target = args.find((arg) => /^(kubelet|containerd)$/.test(arg) || isComponent(arg));
    if (!target) return undefined;
    const found = (await hostProcesses(node, run)).find((each) => each.name === target);
    if (!found) return node.kind === 'linux' ? undefined : 1;
    const commandLine = args.some((arg) => listOption.test(arg)) ? found.argv : [];
    out(run, `${[found.pid, ...commandLine].join(' ')}\n`);
    return 0;
  }
  if (!args.every((arg) => commonPsOptions.test(arg))) return undefined;
  const processes = await hostProcesses(node, run);
  const guest = node.kind === 'linux' ? await capture(['ps', '-o', 'pid,user,args'], run) : undefined;
  const lines = (guest ?? 'PID   USER     COMMAND').trimEnd().split('\n');
  for (const line of lines) if (!processes.some(({ pid }) => pid === Number.parseInt(line, 10))) out(run, `${line}\n`);
  for (const { pid, argv } of processes) out(run, `${String(pid).padStart(5)} root     ${argv.join(' ')}\n`);
  return 0;
}

export const kubelet = nodeCli({
  use: 'kubelet',
  short: 'The node agent. In Drydock it runs only as a service: systemctl start kubelet',
  flags: [bool('version', 'Print the version')],
  async action({ node, flags, run }) {
    if (!flags.bool('version'))
      throw new Error('In Drydock the kubelet runs only as a service: systemctl start kubelet');
    out(run, `Kubernetes ${await installedVersion(node.files, run.io.cluster!.config, 'kubelet')}\n`);
  },
});

export const whereis: ShellCommand = async (args, run) => {
  for (const name of args.filter((arg) => !arg.startsWith('-')))
    out(run, `${name}: ${(await capture(['which', name], run)) ?? '\n'}`);
  return 0;
};
