// The cluster and the node that kubeadm works on.

import type { NodeClient } from '../../../cluster/node-client.ts';
import { type Flags, text } from '../../../command/flags.ts';
import { isRuntimeEndpoint, runtimeEndpoint, runtimeValidationError } from '../../../kubelet/service/files.ts';
import type { ShellIo } from '../../command.ts';

export function requirePreset(io: Omit<ShellIo, 'files'>) {
  if (io.cluster?.config.kubeadm) return io.cluster;
  if (io.tty) io.offerPreset?.();
  throw new Error('this cluster was not set up by kubeadm. For one that is, choose Menu > kubeadm cluster');
}

/** `example` is a node on which the command makes sense. */
export function requireNode(io: Omit<ShellIo, 'files'>, example: string): NodeClient {
  requirePreset(io);
  if (!io.node) throw new Error(`this command runs on a node. Log in first: ssh ${example}`);
  return io.node;
}

export async function controlKubelet(node: NodeClient, action: 'stop' | 'restart'): Promise<void> {
  for (const path of ['daemon-reload', `kubelet/${action}`]) {
    const response = await node.fetch(`/units/${path}`, { method: 'POST' });
    const body = await response.text();
    if (!response.ok) throw new Error(`failed to ${action} the kubelet: ${body}`);
  }
}

export const criSocketFlag = text('cri-socket', "The container runtime's socket", { default: runtimeEndpoint });

export function checkCriSocket(flags: Flags): void {
  const endpoint = flags.string('cri-socket');
  if (!isRuntimeEndpoint(endpoint)) throw new Error(runtimeValidationError(endpoint));
}
