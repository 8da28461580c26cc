// Runs a short program in a container, to find out what an engine can do.

import type { DockerClient } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { ignoreRemoved } from '../host/node-resources.ts';

/** With these arguments, the agent sends itself the null signal, and exits. */
export const noOperation = ['signal', '1', '0'];

interface Trial {
  Image: string;
  Cmd: string[];
  SecurityOpt?: string[];
  platform?: string;
  /** A TCP port to publish on the computer's loopback. */
  port?: number;
}

/** Whether the program exits with 0. The container has a network only for `port`, and is removed. */
export async function succeedsInContainer(
  docker: DockerClient,
  nodeName: string,
  { Image, Cmd, SecurityOpt, platform, port }: Trial,
): Promise<boolean> {
  const network = port
    ? { PortBindings: { [`${port}/tcp`]: [{ HostIp: '127.0.0.1', HostPort: String(port) }] } }
    : { NetworkMode: 'none' };
  const ExposedPorts = port && { [`${port}/tcp`]: {} };
  const body = {
    Image,
    Cmd,
    ExposedPorts,
    Labels: labelsOf(nodeName, 'trial'),
    HostConfig: { ...network, SecurityOpt },
  };
  const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { query: { platform }, body });
  try {
    await docker.json('POST', `/containers/${Id}/start`);
    const { StatusCode } = await docker.json<{ StatusCode: number }>('POST', `/containers/${Id}/wait`);
    return StatusCode === 0;
  } finally {
    await ignoreRemoved(docker.json('DELETE', `/containers/${Id}`, { query: { force: true } }));
  }
}
