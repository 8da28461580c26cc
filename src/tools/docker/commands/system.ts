// The subcommands about the daemon as a whole: version, info, builders and pruning.

import { bool } from '../../../base/command/flags.ts';
import { humanSize } from '../../../base/command/human-units.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { isActive } from '../../../nodes/dockerd/api.ts';
import type { Context, DockerCommand } from '../client.ts';
import { printRows } from './format.ts';
import { pruneNetworks } from './networks.ts';
import { pruneVolumes } from './volumes.ts';

export const implementation = "Drydock's own implementation of the Docker and Podman command lines";

export const version: DockerCommand = {
  use: 'version',
  short: 'Show the client and the engine',
  async action({ daemon, io }) {
    const { node, runtimeVersion } = await daemon.call('version');
    io.stdout(
      `Client: ${implementation}\nServer:\n Name: ${node}\n OS/Arch: linux/386\n Runtime: crun ${runtimeVersion}\n`,
    );
  },
};

export const info: DockerCommand = {
  use: 'info',
  short: 'Show the engine and what it holds',
  async action(context) {
    const { daemon, io } = context;
    await version.action?.(context);
    const containers = await daemon.call('containers');
    const images = await daemon.call('images');
    io.stdout(` Containers: ${containers.length}\n Images: ${images.length}\n`);
  },
};

export const builders: DockerCommand = {
  use: 'ls',
  short: 'List builders',
  async action(context) {
    const row = { Name: 'default*', Node: (await context.daemon.call('version')).node, Platforms: 'linux/386' };
    return printRows(
      context,
      { Name: 'NAME', Node: 'NODE', Platforms: 'PLATFORMS' },
      ['Name', 'Node', 'Platforms'],
      [row],
    );
  },
};

/** Each resolves with the lines to print. */
const pruners = {
  async 'stopped containers'({ daemon }: Context) {
    const containers = await daemon.call('containers');
    const ids = containers.filter((container) => !isActive(container)).map(({ status }) => status.id);
    const force = false;
    for (const id of ids) await daemon.call('remove', id, force);
    return ids;
  },
  'unused networks': pruneNetworks,
  'unused volumes': (context: Context) => pruneVolumes(context, context.flags.bool('all')),
  'unused anonymous volumes': (context: Context) => {
    const includeNamed = false;
    return pruneVolumes(context, includeNamed);
  },
  'dangling images': ({ daemon, flags }: Context) => daemon.call('pruneImages', flags.bool('all')),
  'build cache': async ({ daemon }: Context) => [
    `Reclaimed build cache: ${humanSize(await daemon.call('pruneCache'))}`,
  ],
};

async function confirm({ io }: Context, warning: string): Promise<boolean> {
  io.stdout(`WARNING! ${warning}\nAre you sure you want to continue? [y/N] `);
  const reader = io.stdin?.getReader();
  const unsubscribe = io.signal && onAbort(io.signal, () => reader?.releaseLock());
  const answer = new TextDecoder().decode((await reader?.read())?.value);
  unsubscribe?.();
  reader?.releaseLock();
  return /^y(es)?\s/i.test(`${answer}\n`);
}

type Prunable = keyof typeof pruners;

/** How the warning names what is removed, which depends on --all. */
function warningName(kind: Prunable, all: boolean): string {
  if (kind === 'unused volumes' && !all) return 'unused anonymous volumes';
  if (kind === 'dangling images' && all) return 'images without a container (even if pods use them)';
  return kind;
}

export const prune = (...kinds: Prunable[]): DockerCommand => ({
  use: 'prune',
  short: `Remove all ${kinds.join(', ')}`,
  flags: [
    bool('force', 'Do not prompt for confirmation', { short: 'f' }),
    bool('all', 'Also remove unused images that have a tag, or in volume prune, named volumes', { short: 'a' }),
    ...(kinds.length > 1 ? [bool('volumes', 'Also remove unused anonymous volumes')] : []),
  ],
  async action(context) {
    const { flags, io } = context;
    const chosen = [...kinds];
    if (kinds.length > 1 && flags.bool('volumes')) chosen.push('unused anonymous volumes');

    const what = chosen.map((kind) => warningName(kind, flags.bool('all'))).join(', ');
    if (!flags.bool('force') && !(await confirm(context, `This will remove all ${what}.`))) return;
    for (const kind of chosen) {
      for (const line of await pruners[kind](context)) io.stdout(`${line}\n`);
    }
  },
});
