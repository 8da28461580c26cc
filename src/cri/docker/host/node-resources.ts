// Inspects, stops and removes what carries a node's label on an engine.

import { posix } from 'node:path';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import { filtersFor } from '../client/labels.ts';
import { pinDirectory, removeMountedPodFiles, removePinnedMounts } from './mount-cleanup.ts';

const removalAttempts = 5;
const busyMountPoint = /device or resource busy/;

interface Volume {
  Name: string;
  Mountpoint: string;
}

interface Container {
  Id: string;
  Mounts: { Source: string }[] | null;
}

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

/** Removes the node's pods, their files, its published ports, its network and its container. */
export async function removeNodeResources(docker: DockerClient, nodeName: string): Promise<void> {
  const filters = filtersFor(nodeName);
  const mountedDirectories = new Set<string>();
  // Repeat, because containers may still have been in creation when the node was closed.
  for (let attempts = 0; attempts < removalAttempts; attempts++) {
    const query = { all: true, filters };
    const containers = await docker.json<Container[]>('GET', '/containers/json', { query });
    if (containers.length === 0) break;
    for (const { Source } of containers.flatMap(({ Mounts }) => Mounts ?? []))
      mountedDirectories.add(posix.dirname(Source));
    await Promise.all(
      containers.map(({ Id }) =>
        ignoreRemoved(docker.json('DELETE', `/containers/${Id}`, { query: { force: true, v: true } })),
      ),
    );
  }
  const networks = await docker.json<{ Id: string }[]>('GET', '/networks', { query: { filters } });
  for (const { Id } of networks) await ignoreRemoved(docker.json('DELETE', `/networks/${Id}`));
  const { Volumes } = await docker.json<{ Volumes: Volume[] | null }>('GET', '/volumes', { query: { filters } });
  for (const volume of Volumes ?? []) {
    const hasPinnedMounts = mountedDirectories.has(pinDirectory(volume.Mountpoint));
    if (hasPinnedMounts) await removePinnedMounts(docker, nodeName, volume.Mountpoint);
    await removeVolume(docker, nodeName, volume);
  }
}

async function removeVolume(docker: DockerClient, nodeName: string, { Name, Mountpoint }: Volume): Promise<void> {
  const remove = () => ignoreRemoved(docker.json('DELETE', `/volumes/${Name}`, { query: { force: true } }));
  try {
    await remove();
  } catch (error) {
    if (!(error instanceof DockerApiError && busyMountPoint.test(error.message))) throw error;
    await removeMountedPodFiles(docker, nodeName, Mountpoint);
    await remove();
  }
}

/** Ignores the error if the resource is already removed or being removed. */
export async function ignoreRemoved(removal: Promise<unknown>): Promise<void> {
  try {
    await removal;
  } catch (error) {
    const alreadyRemoved =
      error instanceof DockerApiError && (error.status === 404 || /already in progress/.test(error.message));
    if (!alreadyRemoved) throw error;
  }
}
