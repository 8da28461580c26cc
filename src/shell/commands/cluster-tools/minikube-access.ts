// The minikube subcommands that access the running cluster: addresses, status, add-ons, ssh and kubectl.

import { type CommandContext, capture, err, out, type ShellCommand } from '../../command.ts';
import { nodeName } from './minikube-node.ts';
import { isStopped, ownProcesses } from './power.ts';

/** minikube's add-ons whose features are built into this cluster. */
const builtIn: Record<string, string> = {
  dashboard: 'the cluster view shows the cluster\'s objects, and "Why?" explains their state',
  'default-storageclass': 'PVCs are provisioned dynamically',
  'csi-hostpath-driver': 'PVCs are provisioned dynamically, and VolumeSnapshots are supported',
  'metrics-server': 'kubectl top and HorizontalPodAutoscalers work',
  metallb: 'Services of type LoadBalancer get external IP addresses',
  'storage-provisioner': 'PVCs are provisioned dynamically',
  volumesnapshots: 'VolumeSnapshots are supported',
};

const statusExitCodes = { clusterNotRunning: 2, hostStopped: 7 };

const address = '{.items[0].status.addresses[?(@.type=="InternalIP")].address}';

export const nodeAddress = (run: CommandContext) =>
  capture(['kubectl', 'get', 'nodes', '-o', `jsonpath=${address}`], run);

/** Prints the URL of each of a Service's node ports. */
export async function service(args: string[], run: CommandContext): Promise<number> {
  if (args.every((arg) => arg.startsWith('-'))) throw new Error('You must specify a service name');
  const own = args.filter((arg) => arg !== '--url' && !arg.startsWith('--format'));
  const ports = await capture(
    ['kubectl', 'get', 'service', ...own, '-o', 'jsonpath={range .spec.ports[*]}{.nodePort}{"\\n"}{end}'],
    run,
  );
  const ip = await nodeAddress(run);
  if (ports === undefined || ip === undefined) return 1;
  const open = ports.split('\n').filter(Boolean);
  if (open.length === 0) err(run, `service ${own[0]} has no node port\n`);
  for (const port of open) out(run, `http://${ip}:${port}\n`);
  return open.length === 0 ? 1 : 0;
}

export async function status(run: CommandContext): Promise<number> {
  const stopped = isStopped(run);
  const nodes = ownProcesses(run)
    .filter(({ role }) => role === 'node')
    .map(({ name, state }) => ({ name, host: ['killed', 'failed'].includes(state) ? 'Stopped' : 'Running' }));
  const host = nodes[0]?.host ?? 'Running';
  const running = !stopped && (await capture(['kubectl', 'get', '--raw=/readyz'], run)) !== undefined;
  const state = running ? 'Running' : 'Stopped';
  out(
    run,
    `minikube\ntype: Control Plane\nhost: ${host}\nkubelet: ${host}\napiserver: ${state}\nkubeconfig: Configured\n`,
  );
  for (const { name, host } of nodes.slice(1)) out(run, `\n${name}\ntype: Worker\nhost: ${host}\nkubelet: ${host}\n`);
  if (nodes.some((node) => node.host === 'Stopped')) return statusExitCodes.hostStopped;
  return running ? 0 : statusExitCodes.clusterNotRunning;
}

export async function addon(args: readonly string[], run: CommandContext): Promise<number> {
  const [verb, name = ''] = args;
  if (Object.hasOwn(builtIn, name)) {
    if (verb === 'enable') out(run, `There is nothing to enable: ${builtIn[name]}.\n`);
    else err(run, `minikube: cannot ${verb} ${name}, which is built in: ${builtIn[name]}\n`);
    return verb === 'enable' ? 0 : 1;
  }
  const code = await run.words(['/usr/bin/addons', ...args], run);
  if (code === 0 && args.join(' ') === 'list') {
    out(run, '\nBuilt in:\n');
    for (const [each, what] of Object.entries(builtIn)) out(run, `${each.padEnd(22)}${what}\n`);
  }
  return code;
}

export const ssh: ShellCommand = (args, run) => {
  const node = /^(-n|--node)$/.test(args[0] ?? '') ? args.splice(0, 2)[1] : undefined;
  return run.words(['ssh', nodeName(run, node ?? 'minikube'), ...args], run);
};

export const kubectl: ShellCommand = (args, run) =>
  run.words(['kubectl', ...(args[0] === '--' ? args.slice(1) : args)], run);
