// Runs a short program in a container, to find out what an engine can do.

import type { DockerClient } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { ignoreRemoved } from '../host/node-resources.ts';

interface Trial {
  Image: string;
  Cmd: string[];
  SecurityOpt?: string[];
  platform?: string;
}

/** Whether the program exits with 0. The container has no network, and is removed. */
export async function succeedsInContainer(
  docker: DockerClient,
  nodeName: string,
  { Image, Cmd, SecurityOpt, platform }: Trial,
): Promise<boolean> {
  const body = { Image, Cmd, Labels: labelsOf(nodeName, 'trial'), HostConfig: { NetworkMode: 'none', SecurityOpt } };
  const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { query: { platform }, body });
  try {
    await docker.json('POST', `/containers/${Id}/start`);
    const { StatusCode } = await docker.json<{ StatusCode: number }>('POST', `/containers/${Id}/wait`);
    return StatusCode === 0;
  } finally {
    await ignoreRemoved(docker.json('DELETE', `/containers/${Id}`, { query: { force: true } }));
  }
}
