// The ports of Services and pods that Docker nodes publish on the computer's loopback.

import { timeoutSignal } from '../../../base/env/clock.ts';
import type { PublishedServicePort } from '../../../cluster/processes/docker/port-publisher.ts';
import type { ShellIo } from '../../command.ts';
import { nodesOf } from './node-network.ts';

const timeoutMs = 5000;

/** The TCP ports, including those that could not be published. Empty if the cluster publishes none. */
export async function publishedPorts(io: Pick<ShellIo, 'cluster' | 'clock'>): Promise<PublishedServicePort[]> {
  const nodes = nodesOf(io).filter((node) => node.kind === 'docker' && !node.unreachable());
  if (nodes.length === 0) return [];
  const { signal, cancel } = timeoutSignal(io.clock, timeoutMs);
  const responses = await Promise.allSettled(
    nodes.map(
      async (node): Promise<PublishedServicePort[]> => (await node.fetch('/published-ports', { signal })).json(),
    ),
  );
  cancel();
  const ports = responses.flatMap((response) => (response.status === 'fulfilled' ? response.value : []));
  return ports.filter(({ protocol }) => protocol === 'TCP');
}

/** What a program outside the page reaches at this port of localhost. Undefined if the port has no part in that. */
export function describePublishedPort(ports: readonly PublishedServicePort[], wanted: number): string | undefined {
  const own = ports.find(({ localPort }) => localPort === wanted);
  const published = own ?? ports.find(({ port }) => port === wanted);
  if (!published) return undefined;
  const { title, owner, localPort, port, error, note } = published;
  const target = `${title} of the ${owner}`;
  if (error)
    return `Outside this page, ${target} cannot be reached: ${error}. To use another local port, start Drydock with --publish=LOCAL_PORT:${port}.`;
  return `Outside this page, localhost:${localPort} is a port that Docker publishes. It leads to ${target}.${note ? ` ${note}.` : ''}`;
}
