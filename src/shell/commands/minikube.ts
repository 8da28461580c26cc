// The minikube subcommands that tutorials use: the node's IP address, Service URLs and kubectl. Setup commands report
// what already exists or where to find it, so that scripts can continue.

import { type CommandContext, capture, err, out, type ShellCommand } from '../command.ts';
import { nodeNames } from './ssh/connection.ts';
import { unsupportedReason } from './unsupported.ts';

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

const messages: Record<string, string> = {
  start: 'The cluster is already running in this page.',
  dashboard: 'Use the cluster view instead of the dashboard.',
  tunnel: 'Services of type LoadBalancer get external IP addresses without a tunnel.',
};

const own: Record<string, string> = {
  stop: 'The cluster runs as long as this page is open.',
  delete: 'The cluster runs in this page. "Start over with an empty cluster" is in Help, the question mark at the top.',
  pause: "Pause, at the top of this page, stops the cluster's clock.",
  node: '"Options", above the cluster view, adds and removes them.',
};

const address = '{.items[0].status.addresses[?(@.type=="InternalIP")].address}';

const nodeAddress = (run: CommandContext) => capture(['kubectl', 'get', 'nodes', '-o', `jsonpath=${address}`], run);

/** Prints where a Service answers on a node, one line for each of its ports. */
async function service(args: string[], run: CommandContext): Promise<number> {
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
  return Number(open.length === 0);
}

async function status(run: CommandContext): Promise<number> {
  const running = (await capture(['kubectl', 'get', '--raw=/readyz'], run)) !== undefined;
  const state = running ? 'Running' : 'Stopped';
  out(
    run,
    `minikube\ntype: Control Plane\nhost: Running\nkubelet: Running\napiserver: ${state}\nkubeconfig: Configured\n`,
  );
  return running ? 0 : 2;
}

async function addon(args: readonly string[], run: CommandContext): Promise<number> {
  const [verb, name = ''] = args;
  if (Object.hasOwn(builtIn, name)) {
    if (verb === 'enable') out(run, `There is nothing to enable: ${builtIn[name]}.\n`);
    else err(run, `minikube: cannot ${verb} ${name}, which is built in: ${builtIn[name]}\n`);
    return Number(verb !== 'enable');
  }
  const code = await run.words(['/usr/bin/addons', ...args], run);
  if (code === 0 && args.join(' ') === 'list') {
    out(run, '\nBuilt in:\n');
    for (const [each, what] of Object.entries(builtIn)) out(run, `${each.padEnd(22)}${what}\n`);
  }
  return code;
}

export const minikube: ShellCommand = async ([word = '', ...args], run) => {
  const output = messages[word];
  if (output) {
    out(run, `${output}\n`);
    return 0;
  }
  if (word === 'status') return await status(run);
  if (word === 'ssh') {
    const node = /^(-n|--node)$/.test(args[0] ?? '') ? args.splice(0, 2)[1] : nodeNames(run.io)[0];
    return run.words(['ssh', node ?? 'minikube', ...args], run);
  }
  if (word === 'addons') return addon(args, run);
  if (word === 'kubectl') return await run.words(['kubectl', ...(args[0] === '--' ? args.slice(1) : args)], run);
  if (word === 'service' && args.some((arg) => !arg.startsWith('-'))) return await service(args, run);
  if (word === 'ip') {
    const ip = await nodeAddress(run);
    if (ip) out(run, `${ip}\n`);
    return Number(!ip);
  }
  err(run, `minikube: ${own[word] ?? unsupportedReason('minikube')}\n`);
  return 1;
};
minikube.tree = { use: 'minikube addons|ip|kubectl|service|ssh|status' };
