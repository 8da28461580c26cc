// Publishes a container's ports on its node.

import type { Duplex } from '../../base/lib/socket.ts';
import type { DockerConfig } from '../image-store/oci-image.ts';
import type { Agent } from '../machine/agent.ts';
import { dial } from '../v86/containers/process.ts';
import type { NodeInternals } from '../v86/index.ts';
import { type ContainerOptions, type ContainerRecord, hostIpOf } from './api.ts';

const firstEphemeralPort = 32768;

/** Completes `options.ports`: adds those of --publish-all, and chooses a free host port wherever none is given. */
export function assignPorts(options: ContainerOptions, config: DockerConfig, others: ContainerRecord[]): void {
  options.ports ??= [];
  const { ports } = options;
  if (options.publishAll) {
    for (const port of Object.keys(config.ExposedPorts ?? {})) {
      if (port.endsWith('/tcp')) ports.push({ host: 0, container: Number.parseInt(port, 10) });
    }
  }

  const all = [...ports, ...others.flatMap((record) => record.options.ports ?? [])];
  let free = firstEphemeralPort;
  for (const port of ports) {
    while (all.some(({ host }) => host === free)) free++;
    port.host ||= free;
  }
}

/** Relays connections from the node's ports until `signal` aborts, as docker-proxy does. */
export async function publishPorts(
  { agent, os }: Pick<NodeInternals, 'agent' | 'os'>,
  record: ContainerRecord,
  signal: AbortSignal,
): Promise<void> {
  for (const port of record.options.ports ?? []) {
    const { host, container, isLoopback } = port;
    const onConnection = (client: Duplex) => relay(agent, client, record.ip, container);
    await os.ports.accept(host, signal, onConnection, isLoopback ? hostIpOf(port) : undefined).catch(() => {
      throw new Error(`Bind for ${hostIpOf(port)}:${host} failed: port is already allocated`);
    });
  }
}

async function relay(agent: Agent, client: Duplex, ip: string, port: number): Promise<void> {
  const server = ip ? await dial(agent, ip, port).catch(() => undefined) : undefined;
  if (server) {
    await Promise.allSettled([client.readable.pipeTo(server.writable), server.readable.pipeTo(client.writable)]);
  } else {
    await Promise.allSettled([client.writable.close(), client.readable.cancel()]);
  }
}
