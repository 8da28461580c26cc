// Connections from the terminal to containers, through a published port or an IP address.

import type { SocketAddress } from '../cri/inspection.ts';
import type { Activity, ContainerRecord } from '../dockerd/api.ts';
import { startingSlowly } from '../explain/diagnose/pods/slowness.ts';
import type { ContainerPort } from '../kubectl/io.ts';
import { DaemonClient } from './client.ts';
import type { DockerIo } from './io.ts';

type Io = Pick<DockerIo, 'node' | 'cluster' | 'clock'>;

/** For this long, a container that does not listen is more likely to be starting than misconfigured. */
const newContainerMs = 10_000;

const isLoopback = ({ address }: SocketAddress) => address.startsWith('127.') || address === '::1';

export function describeRefusal(
  { name, status, restarting }: ContainerRecord,
  { listeners, isBusy }: Activity,
  port: number,
  now: number,
): string {
  const subject = `The container ${name}`;
  const seeLogs = `To see its output, run: docker logs ${name}`;
  if (status.state !== 'running') return `${subject} ${restarting ? 'is restarting' : 'has exited'}. ${seeLogs}`;

  const servers = listeners.filter(({ protocol }) => protocol === 'TCP');
  const openPorts = new Set(servers.filter((each) => !isLoopback(each)).map((each) => each.port));
  if (openPorts.has(port)) return `${subject} has only just begun to listen on port ${port}. Try again.`;
  const local = servers.find((each) => each.port === port);
  if (local) {
    return `${subject} listens on port ${port} of ${local.address}, which only the container itself can reach. Make the program listen on 0.0.0.0.`;
  }

  const notYet = `does not listen on port ${port} yet. Wait, and try again.`;
  if (status.slowSince !== undefined) return `${subject} ${startingSlowly}, and ${notYet}`;
  if (openPorts.size > 0) return `${subject} listens on port ${[...openPorts].join(' and ')}, not on port ${port}.`;
  if (isBusy) return `${subject} is busy, probably starting on the emulated CPU, and ${notYet}`;
  if (now - status.startedAt < newContainerMs) return `${subject} has only just started, and ${notYet}`;
  return `${subject} does not listen on port ${port}. ${seeLogs}`;
}

/** Without `ip`, connections go to the address that published ports use. */
export function containerPort(io: Io, id: string, port: number, ip?: string): ContainerPort {
  return {
    kind: 'container',
    port,
    connect: (signal) => new DaemonClient({ ...io, signal }).stream('connect', [id, port, ip]),
    async explainRefusal(signal) {
      const daemon = new DaemonClient({ ...io, signal });
      const [container, activity] = await Promise.all([daemon.call('container', id), daemon.call('activity', id)]);
      return describeRefusal(container, activity, port, io.clock.now());
    },
  };
}

/** Empty if this terminal has no daemon. */
function listContainers(io: Io, signal?: AbortSignal): Promise<ContainerRecord[]> {
  const list = async () => new DaemonClient({ ...io, signal }).call('containers');
  return list().catch(() => []);
}

/** Names the container that published this port of localhost until it exited, if there is one. */
export async function explainUnusedPort(io: Io, port: number, signal?: AbortSignal): Promise<string | undefined> {
  const containers = await listContainers(io, signal);
  const owner = containers
    .filter(({ status, options }) => status.state === 'exited' && options.ports?.some(({ host }) => host === port))
    .toSorted((a, b) => a.status.finishedAt - b.status.finishedAt)
    .at(-1);
  return owner && describeRefusal(owner, { listeners: [], isBusy: false }, port, io.clock.now());
}

/** Undefined unless a running container of this terminal's daemon has the address. */
export async function containerPortAt(io: Io, ip: string, port: number): Promise<ContainerPort | undefined> {
  const containers = await listContainers(io);
  const owner = containers.find(
    ({ status, networks }) => status.state === 'running' && Object.values(networks).some((each) => each.ip === ip),
  );
  return owner && containerPort(io, owner.status.id, port, ip);
}
