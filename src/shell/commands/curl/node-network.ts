// Connections through a Linux or Docker node's network stack, so that kube-proxy's rules apply and no API server is
// involved.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { allNodes } from '../../../cluster/config/config.ts';
import { connectNode, type NodeClient } from '../../../cluster/node-client.ts';
import type { ShellIo } from '../../command.ts';
import type { Connect } from './connection.ts';
import { CurlError, connectFailure } from './errors.ts';

const syncTimeoutMs = 3000;
const timeoutExitCode = 28;

export const nodesOf = ({ cluster }: Pick<ShellIo, 'cluster'>): NodeClient[] =>
  cluster?.fetchNode ? allNodes(cluster.config).map(({ name }) => connectNode(cluster, name)) : [];

export const nodeAt = (host: string, io: Pick<ShellIo, 'cluster'>): NodeClient | undefined =>
  nodesOf(io).find(({ name, ip }) => host === name || host === ip);

/** Whether a Docker daemon may exist, and could respond. */
export const mayHaveContainers = (io: Pick<ShellIo, 'cluster'>): boolean =>
  !io.cluster?.clock.paused && nodesOf(io).some(({ kind }) => kind === 'linux');

/** `target` is "HOST port PORT", for errors. */
export const dialFrom =
  (node: NodeClient, ip: string, port: number, target: string): Connect =>
  (signal) =>
    node.dial(ip, port, signal).catch((error) => {
      signal?.throwIfAborted();
      const isTimeout = /timeout|timed out/.test(node.unreachable() ?? messageOf(error));
      throw isTimeout
        ? new CurlError(timeoutExitCode, `Failed to connect to ${target}: Connection timed out`)
        : connectFailure(target);
    });

/** A real kube-proxy writes its rules before the next command has started. An emulated one needs time for that. */
export async function waitForKubeProxy(node: NodeClient, { clock }: Pick<ShellIo, 'clock'>): Promise<void> {
  const { signal, cancel } = timeoutSignal(clock, syncTimeoutMs);
  await node.fetch('/proxy-synced', { signal }).then(cancel, cancel);
}
