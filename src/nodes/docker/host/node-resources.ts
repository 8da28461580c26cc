// Inspects, stops and removes what carries a node's label on an engine.

import { posix } from 'node:path';
import { PrioritySemaphore } from '../../../base/lib/async/priority-semaphore.ts';
import { messageOf, wrapError } from '../../../base/lib/errors.ts';
import { DockerApiError, type DockerClient, ifExists, untilDone } from '../client/client.ts';
import { filtersFor, kindLabel, nodeLabel } from '../client/labels.ts';
import { listVolumes } from '../storage/protected-volumes.ts';
import { withHostAgent } from './host-agent.ts';
import { runAgent, runOnHost } from './host-tools.ts';

const removalAttempts = 5;
const maxConcurrentRemovals = 8;

/** Whether a process is connected to this node container, and so acts as the node. */
export async function hasRunningAgent(
  docker: DockerClient,
  { ExecIDs }: { ExecIDs: string[] | null },
): Promise<boolean> {
  for (const id of ExecIDs ?? []) {
    const { Running } = await docker.json<{ Running: boolean }>('GET', `/exec/${id}/json`);
    if (Running) return true;
  }
  return false;
}

/** Kills the node's running containers, as a power failure would. */
export async function killContainers(docker: DockerClient, nodeName: string): Promise<void> {
  const query = { filters: filtersFor(nodeName) };
  const kill = async ({ Id }: { Id: string }) => {
    try {
      await docker.json('POST', `/containers/${Id}/kill`);
      await docker.json('POST', `/containers/${Id}/wait`);
    } catch (error) {
      const hasExited = error instanceof DockerApiError && (error.status === 404 || error.status === 409);
      if (!hasExited) throw error;
    }
  };
  await Promise.all((await docker.json<{ Id: string }[]>('GET', '/containers/json', { query })).map(kill));
}

/**
 * Removes the node's pods, their files, its published ports, its network and its container. It waits for the engine
 * however long that takes.
 */
export async function removeNodeResources(docker: DockerClient, nodeName: string): Promise<void> {
  await removeContainers(docker, nodeName);
  const query = { filters: filtersFor(nodeName) };
  const networks = await docker.json<{ Id: string }[]>('GET', '/networks', { query, ...untilDone });
  for (const { Id } of networks) await ignoreRemoved(docker.json('DELETE', `/networks/${Id}`, untilDone));
  const volumes = await listVolumes(docker, `${nodeLabel}=${nodeName}`);
  const own = volumes.find(({ Labels }) => Labels?.[kindLabel] === 'node');
  // An engine that cannot start the agent has no such mounts. If any remain, removing a volume fails.
  const failure = own && (await removeMounts(docker, nodeName, own.Mountpoint).catch(messageOf));
  const explain = failure ? wrapError(`its mounts could not be removed (${failure})`) : undefined;
  for (const { Name } of volumes) await removeVolume(docker, Name).catch(explain);
}

export function removeVolume(docker: DockerClient, name: string): Promise<void> {
  return ignoreRemoved(docker.json('DELETE', `/volumes/${name}`, untilDone));
}

/** Holds a node's pinned mounts (storage/pinned-mounts.ts). The node's volume is at DATA_ROOT/volumes/NAME/_data. */
export function pinDirectory(nodeVolume: string): string {
  const name = posix.basename(posix.dirname(nodeVolume));
  return posix.resolve(nodeVolume, '../../..', `${name}-mounts`);
}

/** Removes the pinned mounts and the volumes in memory. The engine cannot delete a mount point. */
function removeMounts(docker: DockerClient, nodeName: string, nodeVolume: string): Promise<void> {
  return withHostAgent(docker, nodeName, async (host) => {
    await runAgent(host, 'unpin', [pinDirectory(nodeVolume), '']);
    const script = 'for each in "$1"/pods/*/memory/*; do umount -l "$each"; done; rm -rf "$1/pods"';
    await runOnHost(host, ['sh', '-c', script, 'sh', nodeVolume]);
  });
}

/** Repeats, because containers may still have been in creation, and a busy engine gives up on a kill after 10 s. */
async function removeContainers(docker: DockerClient, nodeName: string): Promise<void> {
  const query = { all: true, filters: filtersFor(nodeName) };
  const semaphore = new PrioritySemaphore(maxConcurrentRemovals);
  for (let attempts = 1; attempts <= removalAttempts; attempts++) {
    const containers = await docker.json<{ Id: string }[]>('GET', '/containers/json', { query, ...untilDone });
    if (containers.length === 0) return;
    const removals = containers.map(({ Id }) => semaphore.run('high', () => removeContainer(docker, Id)));
    await Promise.allSettled(removals);
    if (attempts === removalAttempts) await Promise.all(removals);
  }
}

async function removeContainer(docker: DockerClient, id: string): Promise<void> {
  const path = `/containers/${id}`;
  try {
    await ifExists(docker.json('DELETE', path, { query: { force: true, v: true }, ...untilDone }));
  } catch (error) {
    if (!isBeingRemoved(error)) throw error;
    await ifExists(docker.json('POST', `${path}/wait`, { query: { condition: 'removed' }, ...untilDone }));
  }
}

const isBeingRemoved = (error: unknown) => error instanceof DockerApiError && /already in progress/.test(error.message);

/** Ignores the error if the resource is already removed or being removed. */
export async function ignoreRemoved(removal: Promise<unknown>): Promise<void> {
  try {
    await ifExists(removal);
  } catch (error) {
    if (!isBeingRemoved(error)) throw error;
  }
}
