// Gets files of the engine's own disk into a container where a bind mount cannot. Rancher Desktop and Docker Desktop
// put a proxy before the engine, which may resolve each bind source in the user's file system instead.
// No proxy rewrites a volume's name. So the container gets a volume whose directory is a symlink to a pinned mount.
// Invariant: the symlink leads outside the engine's volumes, where it refuses to delete anything when one is removed.

import { posix } from 'node:path';
import { DockerApiError, type DockerClient, ifExists, untilDone } from '../client/client.ts';
import { kindLabel, labelsOf } from '../client/labels.ts';
import type { DockerHost } from '../host/host.ts';
import { removeVolume } from '../host/node-resources.ts';
import { type DockerVolume, listVolumes } from './protected-volumes.ts';

/** An entry of a create request's HostConfig.Mounts. */
export interface EngineMount {
  Type: string;
  Source: string;
  Target: string;
  ReadOnly?: boolean;
  BindOptions?: object;
  VolumeOptions?: object;
}

/** The rest of a link volume's name is that of its pinned mount. */
export const linkPrefix = 'drydock-mount-';

/** Whether a container that binds the directory of `file`, a path of the engine, has that file. None is started. */
export async function bindsOwnFiles(host: DockerHost, file: string): Promise<boolean> {
  const { docker } = host;
  const { dir, base } = posix.parse(file);
  const body = {
    Image: await host.image(),
    Labels: labelsOf(host.nodeName, 'trial'),
    HostConfig: { NetworkMode: 'none', Mounts: [{ Type: 'bind', Source: dir, Target: '/check' }] },
  };
  let id: string | undefined;
  try {
    id = (await docker.json<{ Id: string }>('POST', '/containers/create', { body, ...untilDone })).Id;
    await docker.json('HEAD', `/containers/${id}/archive`, { query: { path: `/check/${base}` }, ...untilDone });
    return true;
  } catch (error) {
    if (error instanceof DockerApiError) return false;
    throw error;
  } finally {
    if (id) await ifExists(docker.json('DELETE', `/containers/${id}`, untilDone));
  }
}

/** Creates the link volume of a pinned mount, and resolves with the mount to use instead of `bind`. */
export async function linkTo(host: DockerHost, pinned: string, bind: EngineMount): Promise<EngineMount> {
  const body = { Name: linkPrefix + posix.basename(pinned), Labels: labelsOf(host.nodeName, 'mount') };
  const { Name, Mountpoint } = await host.docker.json<DockerVolume>('POST', '/volumes/create', { body });
  const node = await host.node();
  const directory = host.pathInNode(node, Mountpoint);
  await node.agent.batch(['rmdir', directory, 'symlink', pinned, directory]);
  // A volume has no mount propagation.
  const { BindOptions: _, ...mount } = bind;
  return { ...mount, Type: 'volume', Source: Name, VolumeOptions: { NoCopy: true } };
}

/** Removes the link volumes of the unpinned mounts whose names start with `prefix`, unless a container still has them. */
export async function removeLinks(docker: DockerClient, prefix: string): Promise<void> {
  const links = await listVolumes(docker, `${kindLabel}=mount`);
  for (const { Name } of links.filter((each) => each.Name.startsWith(linkPrefix + prefix)))
    await removeVolume(docker, Name).catch((error: unknown) => {
      if (!(error instanceof DockerApiError && error.status === 409)) throw error;
    });
}
