// Connections from the terminal to containers, through a published port or an IP address.

import { loadModule } from '../../base/env/load-module.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { ContainerPort } from '../kubectl/io.ts';
import { DaemonClient } from './client.ts';
import type { DockerIo } from './io.ts';

type Io = Pick<DockerIo, 'node' | 'cluster' | 'clock'>;

/** Without `ip`, connections go to the address that published ports use. */
export function containerPort(io: Io, id: string, port: number, ip?: string): ContainerPort {
  return {
    kind: 'container',
    id,
    node: io.node?.name,
    port,
    connect: (signal) => new DaemonClient({ ...io, signal }).stream('connect', [id, port, ip]),
    async explainRefusal(signal) {
      const { refusalHint } = await loadModule(() => import('./refusal-hints.ts'));
      return refusalHint({ ...io, signal }, id, port, !ip);
    },
  };
}

/** Empty if this terminal has no daemon. */
function listContainers(io: Io): Promise<ContainerRecord[]> {
  const list = async () => new DaemonClient({ ...io, signal: undefined }).call('containers');
  return list().catch(() => []);
}

/** Undefined unless a running container of this terminal's daemon has the address. */
export async function containerPortAt(io: Io, ip: string, port: number): Promise<ContainerPort | undefined> {
  const containers = await listContainers(io);
  const owner = containers.find(
    ({ status, networks }) => status.state === 'running' && Object.values(networks).some((each) => each.ip === ip),
  );
  return owner && containerPort(io, owner.status.id, port, ip);
}
