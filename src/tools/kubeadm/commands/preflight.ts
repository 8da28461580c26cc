// Preflight checks of the machine, and how their failures are reported. Upstream: cmd/kubeadm/app/preflight.

import { strings } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { components } from '../../../cluster/config/config.ts';
import { endpointOf } from '../../../cluster/kubeadm-files/configuration.ts';
import { type ControlPlaneNode, manifestsDir } from '../../../cluster/kubeadm-files/layout.ts';
import { installedVersion, minorOf } from '../../../cluster/kubeadm-files/versions.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { dialError, isRuntimeEndpoint, runtimeEndpoint } from '../../../kubernetes/kubelet/service/files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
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
  if (errors) {
    throw new Error(
      `[preflight] Some fatal errors occurred:\n${errors}[preflight] If you know what you are doing, you can make a check non-fatal with \`--ignore-preflight-errors=...\``,
    );
  }
}

const kubeletPort = 10250;
const requiredPorts = { apiServer: 6443, scheduler: 10259, controllerManager: 10257, kubelet: kubeletPort, etcd: 2379 };
const ipForwardFile = '/proc/sys/net/ipv4/ip_forward';

async function isPortInUse(node: NodeClient, port: number, signal: AbortSignal | undefined): Promise<boolean> {
  const connection = await node.dial('127.0.0.1', port, signal).catch(() => undefined);
  await connection?.writable.abort();
  if (connection) return true;
  return port === kubeletPort && (await isKubeletRunning(node));
}

async function runtimeProblem(node: NodeClient, criSocket: string): Promise<string | undefined> {
  if (!isRuntimeEndpoint(criSocket)) return dialError(criSocket);
  try {
    await node.runtime.listPodSandboxes();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Runs the preflight checks for `init` and `join --control-plane`. */
export async function checkControlPlaneNode(
  context: CommandContext,
  { configuration, node: { ip } }: ControlPlaneNode,
  { criSocket = runtimeEndpoint, ignorePreflightErrors = [] as string[] } = {},
  occasion = '',
): Promise<void> {
  const { kube } = context;
  const node = requireNode(kube.io, 'controlplane');
  const problems = new Map<string, string>();
  const report = (name: string, problem: string) => problems.set(name.replaceAll('/', '-'), problem);
  kube.out(`[preflight] Running pre-flight checks${occasion}\n`);

  for (const port of Object.values(requiredPorts)) {
    if (await isPortInUse(node, port, kube.signal)) report(`Port-${port}`, `Port ${port} is in use`);
  }
  for (const component of components) {
    const path = `${manifestsDir}/${component}.yaml`;
    if (await node.files.stat(path)) report(`FileAvailable-${path}`, `${path} already exists`);
  }

  const { dataDir } = configuration.etcd.local;
  const dataFiles = await node.files.list(dataDir);
  if (dataFiles.length > 0) report(`DirAvailable-${dataDir}`, `${dataDir} is not empty`);

  const ipForward = new TextDecoder().decode(await node.files.read(ipForwardFile));
  if (ipForward.trim() === '0') report(`FileContent-${ipForwardFile}`, `${ipForwardFile} contents are not set to 1`);

  const failure = await runtimeProblem(node, criSocket);
  if (failure) report('CRI', `container runtime is not running: ${failure}`);

  const kubelet = await installedVersion(node.files, requirePreset(kube.io).config, 'kubelet');
  const versions = `Kubelet version: "${kubelet}" Control plane version: "${configuration.kubernetesVersion}"`;
  if (minorOf(kubelet) > minorOf(configuration.kubernetesVersion)) {
    report('KubeletVersion', `the kubelet version is higher than the control plane version. ${versions}`);
  }

  // Upstream lacks these two checks, and fails minutes later instead.
  if (ip === node.ip) {
    const error = await endpointError(kube.io, node, endpointOf(configuration, ip));
    if (error) report('ControlPlaneEndpoint', error);
  } else {
    report('AdvertiseAddress', `${ip} is not this machine's address, which is ${node.ip}`);
  }
  runChecks(context, problems, ignorePreflightErrors);
}
