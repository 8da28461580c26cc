// Preflight checks of the machine, and how their failures are reported. Upstream: cmd/kubeadm/app/preflight.

import { components } from '../../cluster/config/config.ts';
import { strings } from '../../command/flags.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { dialError, isRuntimeEndpoint, runtimeEndpoint } from '../../kubelet/service/files.ts';
import { messageOf } from '../../lib/errors.ts';
import { endpointOf } from '../files/configuration.ts';
import { type ControlPlaneNode, manifestsDir } from '../files/layout.ts';
import { installedVersion, minorOf } from '../files/versions.ts';
import { endpointError, isKubeletRunning, requireNode, requirePreset } from './host.ts';

export const ignoreErrorsFlag = strings('ignore-preflight-errors', "Checks whose errors become warnings, or 'all'");

/** Throws unless all `problems`, which are keyed by their check's name, are ignored. */
export function runChecks({ kube, flags }: CommandContext, problems: Map<string, string>, ignore: string[] = []): void {
  const ignored = [...ignore, ...flags.list('ignore-preflight-errors')].map((name) => name.toLowerCase());
  let errors = '';
  for (const [name, problem] of problems) {
    if (ignored.includes('all') || ignored.includes(name.toLowerCase())) kube.err(`\t[WARNING ${name}]: ${problem}\n`);
    else errors += `\t[ERROR ${name}]: ${problem}\n`;
  }
  if (errors)
    throw new Error(
      `[preflight] Some fatal errors occurred:\n${errors}[preflight] If you know what you are doing, you can make a check non-fatal with \`--ignore-preflight-errors=...\``,
    );
}

/** For `init` and `join --control-plane`. Upstream lacks the two of addresses, and fails minutes later instead. */
export async function checkControlPlaneNode(
  context: CommandContext,
  { configuration, node: { ip } }: ControlPlaneNode,
  { criSocket = runtimeEndpoint, ignorePreflightErrors = [] as string[] } = {},
  occasion = '',
): Promise<void> {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const problems = new Map<string, string>();
  const check = (name: string, problem: string | false | undefined) =>
    problem && problems.set(name.replaceAll('/', '-'), problem);
  kube.out(`[preflight] Running pre-flight checks${occasion}\n`);
  for (const port of [6443, 10259, 10257, 10250, 2379]) {
    const connection = await node.dial('127.0.0.1', port, kube.signal).catch(() => undefined);
    await connection?.writable.abort();
    if (connection || (port === 10250 && (await isKubeletRunning(node))))
      check(`Port-${port}`, `Port ${port} is in use`);
  }
  for (const path of components.map((component) => `${manifestsDir}/${component}.yaml`))
    check(`FileAvailable-${path}`, (await node.files.stat(path)) && `${path} already exists`);
  const { dataDir } = configuration.etcd.local;
  check(`DirAvailable-${dataDir}`, (await node.files.list(dataDir)).length > 0 && `${dataDir} is not empty`);
  const forward = '/proc/sys/net/ipv4/ip_forward';
  const isOff = new TextDecoder().decode(await node.files.read(forward)).trim() === '0';
  check(`FileContent-${forward}`, isOff && `${forward} contents are not set to 1`);
  const failure = isRuntimeEndpoint(criSocket)
    ? await node.runtime.listPodSandboxes().then(() => '', messageOf)
    : dialError(criSocket);
  check('CRI', failure && `container runtime is not running: ${failure}`);
  const kubelet = await installedVersion(node.files, requirePreset(kube.io).config, 'kubelet');
  const versions = `Kubelet version: "${kubelet}" Control plane version: "${configuration.kubernetesVersion}"`;
  if (minorOf(kubelet) > minorOf(configuration.kubernetesVersion))
    check('KubeletVersion', `the kubelet version is higher than the control plane version. ${versions}`);
  if (ip !== node.ip) check('AdvertiseAddress', `${ip} is not this machine's address, which is ${node.ip}`);
  else check('ControlPlaneEndpoint', await endpointError(kube.io, node, endpointOf(configuration, ip)));
  runChecks(context, problems, ignorePreflightErrors);
}
