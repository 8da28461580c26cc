// Removes the memory-backed emptyDirs that are still mounted in the volume of a removed node. The engine cannot delete
// a mount point of its own mount namespace. Another namespace can, and Linux then detaches the mount everywhere.

import type { DockerClient } from '../client/client.ts';
import { labelsOf } from '../client/labels.ts';
import { ensureAgentImage } from './agent-image.ts';
import { openAgent } from './agent-session.ts';

/** `directory` is the volume's path on the host. */
export async function removeMountedPodFiles(docker: DockerClient, nodeName: string, directory: string): Promise<void> {
  const withoutSubmounts = { Type: 'bind', Source: directory, Target: '/volume', BindOptions: { NonRecursive: true } };
  const body = {
    Image: await ensureAgentImage(docker),
    Labels: labelsOf(nodeName, 'cleanup'),
    HostConfig: { NetworkMode: 'none', Mounts: [withoutSubmounts] },
  };
  const { Id } = await docker.json<{ Id: string }>('POST', '/containers/create', { body });
  try {
    await docker.json('POST', `/containers/${Id}/start`);
    const session = await openAgent(docker, Id);
    await session.agent.batch(['remove', '/volume/pods']).finally(session.close);
  } finally {
    await docker.json('DELETE', `/containers/${Id}`, { query: { force: true } });
  }
}
