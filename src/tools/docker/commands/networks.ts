// docker network.

import { array, bool, strings, text } from '../../../base/command/flags.ts';
import { endpointOf, isActive, isPredefined } from '../../../nodes/dockerd/api.ts';
import { assignments, type Context, type DockerCommand, forEach } from '../client.ts';
import { filtered, filterFlag, hasLabel, matchesPattern } from './filter.ts';
import { displayId, labelText, listFlags, printRows } from './format.ts';

export const networkCommands: DockerCommand[] = [
  {
    use: 'create NAME',
    short: 'Create a network',
    arity: [1, 1],
    flags: [
      text('driver', 'Only bridge is available', { short: 'd', default: 'bridge' }),
      array('label', 'Set metadata on the network'),
      bool('attachable', 'Has no effect on a bridge network'),
    ],
    async action({ daemon, io, flags, podman, args: [name = ''] }) {
      if (flags.string('driver') !== 'bridge') {
        throw new Error(`the driver "${flags.string('driver')}" is not supported here: use bridge`);
      }
      const { id } = await daemon.call('createNetwork', name, { labels: assignments(flags.list('label')) });
      io.stdout(`${podman ? name : id}\n`);
    },
  },
  {
    use: 'ls',
    aliases: ['list'],
    short: 'List networks',
    flags: [...listFlags, filterFlag],
    async action(context) {
      const rows = filtered(context, await context.daemon.call('networks'), {
        name: ({ name }, value) => matchesPattern(value, name),
        id: ({ id }, value) => id.startsWith(value),
        driver: ({ driver }, value) => driver === value,
        label: ({ labels }, value) => hasLabel(labels, value),
        type: ({ name }, value) => value === (isPredefined(name) ? 'builtin' : 'custom'),
      })
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .map(({ id, name, driver, labels }) => ({
          ID: displayId(context, id),
          Name: name,
          Driver: driver,
          Scope: 'local',
          Labels: labelText(labels),
        }));
      const headers = { ID: 'NETWORK ID', Name: 'NAME', Driver: 'DRIVER', Scope: 'SCOPE', Labels: 'LABELS' };
      return printRows(context, headers, ['ID', 'Name', 'Driver', 'Scope'], rows);
    },
  },
  {
    use: 'rm NETWORK...',
    aliases: ['remove'],
    short: 'Remove networks',
    arity: [1],
    flags: [bool('force', 'Ignore a missing network', { short: 'f' })],
    action: (context) =>
      forEach(context, context.args, async (name) => {
        const { daemon, flags, io } = context;
        if (flags.bool('force') && !(await daemon.call('network', name).catch(() => {}))) return;
        await daemon.call('removeNetwork', name);
        io.stdout(`${name}\n`);
      }),
  },
  {
    use: 'connect NETWORK CONTAINER',
    short: 'Connect a container to a network',
    arity: [2, 2],
    flags: [strings('alias', 'Add a name for the container on this network')],
    async action({ daemon, flags, args: [network = '', container = ''] }) {
      await daemon.call('connectNetwork', network, container, flags.list('alias'));
    },
  },
  {
    use: 'disconnect NETWORK CONTAINER',
    short: 'Disconnect a container from a network',
    arity: [2, 2],
    flags: [bool('force', 'Has no effect here', { short: 'f' })],
    async action({ daemon, args: [network = '', container = ''] }) {
      await daemon.call('disconnectNetwork', network, container);
    },
  },
];

export async function describeNetwork({ daemon }: Context, reference: string) {
  const { name, id, createdAt, driver, subnet, gateway, labels } = await daemon.call('network', reference);
  const containers = (await daemon.call('containers')).filter(isActive).flatMap((record) => {
    const endpoint = endpointOf(record, name);
    const IPv4Address = subnet.replace(/.*\//, `${endpoint?.ip}/`);
    return endpoint ? [[record.status.id, { Name: record.name, IPv4Address }]] : [];
  });
  return {
    Name: name,
    Id: id,
    Created: new Date(createdAt).toISOString(),
    Scope: 'local',
    Driver: driver,
    IPAM: { Driver: 'default', Config: subnet ? [{ Subnet: subnet, Gateway: gateway }] : [] },
    Containers: Object.fromEntries(containers),
    Labels: labels,
  };
}

/** Resolves with the lines to print. */
export async function pruneNetworks({ daemon }: Context): Promise<string[]> {
  const used = (await daemon.call('containers')).filter(isActive).flatMap(({ networks }) => Object.keys(networks));
  const networks = await daemon.call('networks');
  const names = networks.map(({ name }) => name).filter((name) => !isPredefined(name) && !used.includes(name));
  for (const name of names) await daemon.call('removeNetwork', name);
  return names.length > 0 ? ['Deleted Networks:', ...names, ''] : [];
}
