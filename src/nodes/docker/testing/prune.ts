import type { DockerClient } from '../client/client.ts';

const pruneKinds = ['containers', 'networks', 'volumes', 'images'] as const;

/** The first minor API version in which a volume prune spares named volumes, unless it has the filter `all`. */
const allFilterVersion = 42;

/** Prunes as much as `docker KIND prune` can. The image `kept` stays, because tests have no registry. */
export async function prune(
  docker: DockerClient,
  kinds: readonly (typeof pruneKinds)[number][] = pruneKinds,
  kept = 'busybox',
): Promise<void> {
  const hasAllFilter = Number((await docker.version()).ApiVersion.split('.')[1]) >= allFilterVersion;
  const filters = {
    volumes: hasAllFilter ? { all: ['true'] } : {},
    images: { dangling: ['false'] },
    containers: {},
    networks: {},
  };
  for (const kind of kinds) {
    const body = { Image: kept, Cmd: ['true'] };
    const keeper = kind === 'images' && (await docker.json<{ Id: string }>('POST', '/containers/create', { body }));
    await docker.json('POST', `/${kind}/prune`, { query: { filters: JSON.stringify(filters[kind]) } });
    if (keeper) await docker.json('DELETE', `/containers/${keeper.Id}`);
  }
}
