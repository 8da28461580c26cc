// docker volume.

import { array, bool, text } from '../../../base/command/flags.ts';
import { usesVolume, type VolumeRecord, volumeDirectory } from '../../../nodes/dockerd/api.ts';
import { assignments, type Context, DaemonError, type DockerCommand, forEach } from '../client.ts';
import { filtered, filterFlag, hasLabel } from './filter.ts';
import { labelText, listFlags, printRows } from './format.ts';

const detailsOf = ({ name, labels, createdAt }: VolumeRecord) => ({
  CreatedAt: new Date(createdAt).toISOString().replace(/\.\d+/, ''),
  Driver: 'local',
  Labels: labels,
  Mountpoint: `${volumeDirectory(name)}/_data`,
  Name: name,
  Options: null,
  Scope: 'local',
});

export async function describeVolume({ daemon }: Context, name: string) {
  const volume = (await daemon.call('volumes')).find((each) => each.name === name);
  if (!volume) throw new DaemonError(`get ${name}: no such volume`);
  return detailsOf(volume);
}

async function listVolumes({ daemon }: Context) {
  const containers = await daemon.call('containers');
  return (await daemon.call('volumes'))
    .map((volume) => ({ ...volume, dangling: !containers.some((each) => usesVolume(each, volume.name)) }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** Removes unused anonymous volumes, and with `all` named ones. Resolves with their names. */
export async function pruneVolumes(context: Context, all: boolean): Promise<string[]> {
  const unused = (await listVolumes(context)).filter(({ dangling, anonymous }) => dangling && (all || anonymous));
  for (const { name } of unused) await context.daemon.call('removeVolume', name);
  return unused.map(({ name }) => name);
}

export const volumeCommands: DockerCommand[] = [
  {
    use: 'create [VOLUME]',
    short: 'Create a volume',
    arity: [0, 1],
    flags: [array('label', 'Set metadata on the volume'), text('name', 'The same as VOLUME')],
    async action({ daemon, flags, io, args: [name = flags.string('name')] }) {
      io.stdout(`${(await daemon.call('createVolume', name, { labels: assignments(flags.list('label')) })).name}\n`);
    },
  },
  {
    use: 'ls',
    aliases: ['list'],
    short: 'List volumes',
    flags: [...listFlags, filterFlag],
    async action(context) {
      const rows = filtered(context, await listVolumes(context), {
        name: ({ name }, value) => name.includes(value),
        label: ({ labels }, value) => hasLabel(labels, value),
        dangling: ({ dangling }, value) => dangling === /^(true|1)$/.test(value),
      })
        .map(detailsOf)
        .map((each) => ({ ...each, ID: each.Name, Labels: labelText(each.Labels) }));
      const headers = { Driver: 'DRIVER', Name: 'VOLUME NAME', Mountpoint: 'MOUNTPOINT', Scope: 'SCOPE' };
      return printRows(context, { ...headers, Labels: 'LABELS' }, ['Driver', 'Name'], rows);
    },
  },
  {
    use: 'rm VOLUME...',
    aliases: ['remove'],
    short: 'Remove volumes that no container uses',
    arity: [1],
    flags: [bool('force', 'Ignore a missing volume', { short: 'f' })],
    async action(context) {
      const { daemon, flags, io, args } = context;
      const names = (await daemon.call('volumes')).map(({ name }) => name);
      return forEach(context, args, async (name) => {
        if (!flags.bool('force') || names.includes(name)) await daemon.call('removeVolume', name);
        io.stdout(`${name}\n`);
      });
    },
  },
];
