// Keeps Docker volumes from being pruned. A container that uses a volume is no protection, because a prune removes it
// first once it has stopped. But every prune skips a volume that has driver options, so ours have one without effect.
//
// Options cannot be added later. A volume of an earlier release is created again under its name, while its directory
// waits in a second volume. Only that directory is renamed, so no file is copied and every mount stays valid.
// Invariants: the data is never in a volume that is being removed; an interrupted conversion ends at the next call.

import { DockerApiError, type DockerClient, ifExists, untilDone } from '../client/client.ts';
import { clusterLabel, kindLabel, parkedLabel } from '../client/labels.ts';
import { withHostAgent } from '../host/host-agent.ts';
import { type HostAgent, pathOnHost } from '../host/host-tools.ts';

export interface DockerVolume {
  Name: string;
  Mountpoint: string;
  Labels: Record<string, string> | null;
  Options: Record<string, string> | null;
}

/** A quota of 0 is no quota, which needs no support from the file system. */
export const pruneProtection = { size: '0' };

export const protectedVolumeRequest = (Name: string, Labels: Record<string, string>) => ({
  Name,
  Labels,
  DriverOpts: pruneProtection,
});

const isProtected = ({ Options }: DockerVolume) => Object.keys(Options ?? {}).length > 0;

export const inspectVolume = (docker: DockerClient, name: string): Promise<DockerVolume | undefined> =>
  ifExists(docker.json<DockerVolume>('GET', `/volumes/${name}`, untilDone));

/** `label` is "NAME" or "NAME=VALUE". */
export async function listVolumes(docker: DockerClient, label: string): Promise<DockerVolume[]> {
  const query = { filters: JSON.stringify({ label: [label] }) };
  const { Volumes } = await docker.json<{ Volumes: DockerVolume[] | null }>('GET', '/volumes', { query, ...untilDone });
  return Volumes ?? [];
}

/**
 * Converts the wanted volumes that are not protected, and removes Drydock's containers that have them as a volume. One
 * that a container of the user has stays as it is. No container may start with these volumes meanwhile.
 */
export async function protectVolumes(
  docker: DockerClient,
  nodeName: string,
  isWanted: (volume: DockerVolume) => boolean,
): Promise<void> {
  const wanted = (await listVolumes(docker, clusterLabel)).filter(isWanted);
  const names = wanted.flatMap((volume) => volume.Labels?.[parkedLabel] ?? (isProtected(volume) ? [] : volume.Name));
  if (names.length === 0) return;
  await withHostAgent(docker, nodeName, async (agent) => {
    for (const name of new Set(names)) {
      await park(docker, agent, name);
      await unpark(docker, agent, name);
    }
  });
}

const parkingOf = (name: string) => `${name}.parked`;

async function park(docker: DockerClient, agent: HostAgent, name: string): Promise<void> {
  const volume = await inspectVolume(docker, name);
  if (!volume || isProtected(volume)) return;
  const query = { all: true, filters: JSON.stringify({ volume: [name] }) };
  const users = await docker.json<{ Id: string; Labels: Record<string, string> | null }[]>('GET', '/containers/json', {
    query,
    ...untilDone,
  });
  if (users.some(({ Labels }) => !Labels?.[kindLabel])) return;
  await moveFiles(agent, volume, await create(docker, parkingOf(name), { ...volume.Labels, [parkedLabel]: name }));
  for (const { Id } of users)
    await ifExists(docker.json('DELETE', `/containers/${Id}`, { query: { force: true }, ...untilDone }));
  try {
    await ifExists(docker.json('DELETE', `/volumes/${name}`, untilDone));
  } catch (error) {
    // If a container has begun to use it, it gets its files back.
    if (!(error instanceof DockerApiError && error.status === 409)) throw error;
  }
}

async function unpark(docker: DockerClient, agent: HostAgent, name: string): Promise<void> {
  const parking = await inspectVolume(docker, parkingOf(name));
  if (!parking) return;
  const { [parkedLabel]: _, ...labels } = parking.Labels ?? {};
  await moveFiles(agent, parking, await create(docker, name, labels));
  await docker.json('DELETE', `/volumes/${parking.Name}`, untilDone);
}

/** Resolves with the volume of that name, if there is one. */
function create(docker: DockerClient, name: string, labels: Record<string, string>): Promise<DockerVolume> {
  return docker.json('POST', '/volumes/create', { body: protectedVolumeRequest(name, labels), ...untilDone });
}

/** Rejects, and changes nothing, if both have files. */
async function moveFiles(host: HostAgent, from: DockerVolume, to: DockerVolume): Promise<void> {
  const [source, target] = [pathOnHost(host, from.Mountpoint), pathOnHost(host, to.Mountpoint)];
  const hasFiles = await host.agent.batch(['rmdir', source]).then(
    () => false,
    () => true,
  );
  await host.agent.batch(hasFiles ? ['rename', source, target] : ['mkdir', target, '755']);
}
