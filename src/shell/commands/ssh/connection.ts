// A connection to a node: the environment in which the shell's interpreter runs as root on that node.

import { loadModule } from '../../../base/env/load-module.ts';
import { allNodes } from '../../../cluster/config/config.ts';
import { connectNode, type NodeClient } from '../../../cluster/node-client.ts';
import type { ShellIo } from '../../command.ts';
import { nodeFileSystem } from './node-file-system.ts';
import { SshError } from './options.ts';

/** ssh's exit code for its own errors. */
export const sshFailure = 255;
const keepAliveMs = 1000;
const maxListedNodes = 6;
const controlPlaneName = /control-?plane|master|^cp\d*$/;

export const nodeNames = ({ cluster }: Pick<ShellIo, 'cluster'>): string[] =>
  cluster?.fetchNode ? allNodes(cluster.config).map(({ name }) => name) : [];

/** Throws ssh's message, followed by advice where there is any. */
export function connect(host: string, io: ShellIo): NodeClient {
  const { cluster } = io;
  const failure = (reason: string) => new SshError(`connect to host ${host} port 22: ${reason}`);
  if (!cluster?.fetchNode)
    throw failure('Network is unreachable\nOnly the nodes of a cluster that runs in this tab are reachable.');
  const target = io.node && /^(localhost|127\.0\.0\.1)$/.test(host) ? io.node.name : host.toLowerCase();
  if (!allNodes(cluster.config).some(({ name, ip }) => target === name || target === ip)) {
    const names = nodeNames(io);
    const ending = names.length > maxListedNodes ? ', ...' : '.';
    let advice = `The nodes are ${names.slice(0, maxListedNodes).join(', ')}${ending}`;
    if (!cluster.config.kubeadm && (controlPlaneName.test(target) || /^node0\d$/.test(target))) {
      advice += ' The kubeadm preset has controlplane, node01 and node02.';
      if (io.tty && controlPlaneName.test(target)) io.offerPreset?.();
    }
    throw new SshError(`Could not resolve hostname ${host}: Name or service not known\n${advice}`);
  }
  const node = connectNode(cluster, target);
  const reason = node.unreachable(io.node?.name);
  if (cluster.processes().some(({ name, state }) => name === node.name && state === 'starting'))
    throw failure(`${reason}\n${node.name} is still booting. Try again in a few seconds.`);
  if (reason) throw failure(reason);
  if (node.kind === 'docker') throw failure('Connection refused\nUse a terminal on the Docker host.');
  return node;
}

/** Runs `work` on a node. If the node is or becomes unreachable, interrupts it and resolves with undefined. */
export async function whileConnected<T>(
  node: NodeClient,
  io: ShellIo,
  work: (io: ShellIo) => Promise<T>,
): Promise<T | undefined> {
  const lost = new AbortController();
  let cancel = () => {};
  const check = () => {
    if (node.unreachable()) lost.abort();
    else cancel = io.clock.after(keepAliveMs, check);
  };
  check();
  if (lost.signal.aborted) return undefined;
  const signal = io.signal ? AbortSignal.any([io.signal, lost.signal]) : lost.signal;
  try {
    const installedVersion: ShellIo['installedVersion'] = async (name) => {
      const versions = await loadModule(() => import('../../../cluster/kubeadm-files/versions.ts'));
      return versions.installedVersion(node.files, io.cluster!.config, name);
    };
    const result = await work({ ...io, node, signal, files: nodeFileSystem(node), installedVersion });
    return lost.signal.aborted || node.unreachable() ? undefined : result;
  } finally {
    cancel();
  }
}

export const connectionLost = ({ name }: NodeClient): string => `Connection to ${name} closed by remote host.\n`;
