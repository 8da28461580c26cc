// Removes what is still mounted for a removed node. The engine cannot delete a mount point of its own mount namespace.
// Another namespace can, and Linux then detaches the mount everywhere.

import { posix } from 'node:path';
import type { Agent } from '../../../machine/agent.ts';
import type { DockerClient } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { ensureAgentImage } from './agent-image.ts';
import { openAgent } from './agent-session.ts';

/** Holds a node's pinned mounts (storage/pinned-mounts.ts). The node's volume is at DATA_ROOT/volumes/NAME/_data. */
export function pinDirectory(nodeVolume: string): string {
  const name = posix.basename(posix.dirname(nodeVolume));
  return posix.resolve(nodeVolume, '../../..', `${name}-mounts`);
}

/** Removes the memory-backed emptyDirs. `nodeVolume` is the volume's path on the host. */
export function removeMountedPodFiles(docker: DockerClient, nodeName: string, nodeVolume: string): Promise<void> {
  return withDirectory(docker, nodeName, nodeVolume, (agent) => agent.batch(['remove', '/directory/pods']));
}

export function removePinnedMounts(docker: DockerClient, nodeName: string, nodeVolume: string): Promise<void> {
  const { dir, base } = posix.parse(pinDirectory(nodeVolume));
  const command = ['/agent', 'unpin', '1', `/directory/${base}`, ''];
  return withDirectory(docker, nodeName, dir, (agent) => agent.run({ command }));
}

/** Runs an agent that sees a directory of the host at /directory, without the mounts below it. */
async function withDirectory(
  docker: DockerClient,
  nodeName: string,
  directory: string,
  work: (agent: Agent) => Promise<unknown>,
): Promise<void> {
  const mount = { Type: 'bind', Source: directory, Target: '/directory', BindOptions: { NonRecursive: true } };
  const body = {
    Image: await ensureAgentImage(docker),
    Labels: labelsOf(nodeName, 'cleanup'),
    HostConfig: { NetworkMode: 'none', Mounts: [mount] },
  };
  const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { body });
  try {
    await docker.json('POST', `/containers/${Id}/start`);
    const session = await openAgent(docker, Id);
    await work(session.agent).finally(session.close);
  } finally {
    await docker.json('DELETE', `/containers/${Id}`, { query: { force: true } });
  }
}
