// Checks the local ports that `drydock up` needs.

import { createServer } from 'node:net';
import type { DockerClient } from '../../../nodes/docker/client/client.ts';
import { filtersFor } from '../../../nodes/docker/client/labels.ts';
import type { DockerSettings } from '../../../nodes/docker/settings.ts';
import { loopback } from '../site/tab-proxy.ts';

/** Rejects if a local port of --publish is in use, except by the cluster's own nodes. */
export async function checkPublishedPorts(docker: DockerClient, { publish = {} }: DockerSettings, ownNodes: string[]) {
  for (const [clusterPort, localPort] of Object.entries(publish)) {
    if (!(await isPortInUse(localPort)) || (await isPublishedBy(docker, ownNodes, localPort))) continue;
    throw new Error(
      `port ${localPort} of --publish=${localPort}:${clusterPort} is in use: stop the program that has it, or choose another`,
    );
  }
}

export function isPortInUse(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EADDRINUSE'));
    server.listen(port, loopback, () => server.close(() => resolve(false)));
  });
}

async function isPublishedBy(docker: DockerClient, nodeNames: string[], port: number): Promise<boolean> {
  for (const nodeName of nodeNames) {
    const query = { filters: filtersFor(nodeName) };
    const containers = await docker.json<{ Ports: { PublicPort?: number }[] | null }[]>('GET', '/containers/json', {
      query,
    });
    if (containers.some(({ Ports }) => Ports?.some(({ PublicPort }) => PublicPort === port))) return true;
  }
  return false;
}
