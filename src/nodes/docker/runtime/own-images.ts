// The images that Drydock itself puts into an engine: the agent's, and copies of bundled images.

import { DockerApiError, type DockerClient, untilDone } from '../client/client.ts';
import { agentRepository } from '../host/agent-image.ts';

export const bundledPrefix = 'drydock/bundled/';

const isOwn = (name: string) => name.startsWith(bundledPrefix) || name.startsWith(`${agentRepository}:`);

/** Keeps those that a container uses. An image that the user has also tagged only loses Drydock's name. */
export async function removeOwnImages(docker: DockerClient): Promise<void> {
  const images = await docker.json<{ RepoTags: string[] | null }[]>('GET', '/images/json', untilDone);
  for (const name of images.flatMap(({ RepoTags }) => RepoTags ?? []).filter(isOwn))
    try {
      await docker.json('DELETE', `/images/${name}`, untilDone);
    } catch (error) {
      const isGoneOrUsed = error instanceof DockerApiError && (error.status === 404 || error.status === 409);
      if (!isGoneOrUsed) throw error;
    }
}
