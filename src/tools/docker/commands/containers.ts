// The subcommands that list, observe, stop and remove containers.

import { bool, int, text } from '../../../base/command/flags.ts';
import { alignTabs } from '../../../base/command/tabwriter.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import {
  type ContainerRecord,
  commandOf,
  hostIpOf,
  isActive,
  type ProcessTable,
  stateOf,
} from '../../../nodes/dockerd/api.ts';
import {
  type Context,
  checkOutputPath,
  type DockerCommand,
  errorText,
  forEach,
  relay,
  writeArchive,
} from '../client.ts';
import { filtered, filterFlag, hasLabel, matchesPattern } from './filter.ts';
import { displayId, labelText, listFlags, printRows, timeSince, truncated } from './format.ts';
import { logRange, logRangeFlags } from './log-range.ts';

const allFlag = bool('all', 'All containers (podman)', { short: 'a' });
export const stopFlags = [
  int('timeout', 'Seconds to wait before killing the container', { short: 't', default: '10' }),
  int('time', 'The same as --timeout'),
];
export const stopTimeout = ({ flags }: Context): number => flags.int(flags.changed('time') ? 'time' : 'timeout');

export function openPorts({ status, options }: ContainerRecord) {
  if (status.state !== 'running') return [];
  return options.ports ?? [];
}

function portsText(container: ContainerRecord): string {
  if (container.status.state !== 'running') return '';
  const open = openPorts(container);
  const exposed = Object.keys(container.config.ExposedPorts ?? {});
  return [
    ...exposed.filter((port) => !open.some((each) => port === `${each.container}/tcp`)),
    ...open.map((each) => `${hostIpOf(each)}:${each.host}->${each.container}/tcp`),
  ].join(', ');
}

function statusText(context: Context, { status, restarting, health }: ContainerRecord): string {
  if (restarting) return `Restarting (${status.exitCode}) ${timeSince(context, status.finishedAt)} ago`;
  if (status.state === 'created') return 'Created';
  if (status.state !== 'running') return `Exited (${status.exitCode}) ${timeSince(context, status.finishedAt)} ago`;

  const uptime = `Up ${timeSince(context, status.startedAt)}`;
  if (!health) return uptime;
  return health.status === 'starting' ? `${uptime} (health: starting)` : `${uptime} (${health.status})`;
}

const commandWidth = 20;
const headers = {
  ID: 'CONTAINER ID',
  Image: 'IMAGE',
  Command: 'COMMAND',
  RunningFor: 'CREATED',
  CreatedAt: 'CREATED AT',
  Status: 'STATUS',
  State: 'STATE',
  Ports: 'PORTS',
  Names: 'NAMES',
  Labels: 'LABELS',
  Networks: 'NETWORKS',
};

export const containerRow = (context: Context, container: ContainerRecord) => ({
  ID: displayId(context, container.status.id),
  Image: container.options.image,
  Command: JSON.stringify(truncated(context, commandOf(container).join(' '), commandWidth)),
  RunningFor: `${timeSince(context, container.status.createdAt)} ago`,
  CreatedAt: new Date(container.status.createdAt).toISOString(),
  Status: statusText(context, container),
  State: stateOf(container),
  Ports: portsText(container),
  Names: container.name,
  Labels: labelText(container.config.Labels),
  Networks: Object.keys(container.networks).join(),
});

export const ps: DockerCommand = {
  use: 'ps',
  short: 'List containers',
  flags: [
    ...listFlags,
    filterFlag,
    bool('all', 'Also show stopped containers', { short: 'a' }),
    bool('latest', 'Show the newest container', { short: 'l' }),
  ],
  async action(context) {
    const { flags, daemon } = context;
    const filtersByStatus = flags.list('filter').some((filter) => filter.startsWith('status='));
    const all = flags.bool('all') || flags.bool('latest') || filtersByStatus;
    const rows = filtered(context, await daemon.call('containers'), {
      name: ({ name }, value) => [name, `/${name}`].some((each) => matchesPattern(value, each)),
      id: ({ status }, value) => status.id.startsWith(value),
      status: (container, value) => stateOf(container) === value,
      health: ({ health }, value) => (health?.status ?? 'none') === value,
      network: ({ networks }, value) => Object.hasOwn(networks, value),
      label: ({ config }, value) => hasLabel(config.Labels, value),
      ancestor: ({ options }, value) => fullName(options.image) === fullName(value),
    })
      .filter((container) => all || isActive(container))
      .slice(0, flags.bool('latest') ? 1 : undefined)
      .map((container) => containerRow(context, container));
    return printRows(context, headers, ['ID', 'Image', 'Command', 'RunningFor', 'Status', 'Ports', 'Names'], rows);
  },
};

export const logs: DockerCommand = {
  use: 'logs CONTAINER',
  short: 'Print the logs of a container',
  arity: [1, 1],
  flags: [
    bool('follow', 'Follow log output', { short: 'f' }),
    bool('timestamps', 'Show timestamps', { short: 't' }),
    text('tail', 'Number of lines to show from the end', { short: 'n', default: 'all' }),
    ...logRangeFlags,
  ],
  async action({ daemon, io, flags, args: [name = ''] }) {
    const tail = flags.int('tail') >= 0 ? { tailLines: flags.int('tail') } : {};
    const options = {
      follow: flags.bool('follow'),
      timestamps: flags.bool('timestamps'),
      ...tail,
      ...logRange({ flags, io }),
    };
    return relay(io, await daemon.open('logs', name, options));
  },
};

function formatProcesses({ titles, processes }: ProcessTable): string {
  const lines = [titles, ...processes].map((cells) => `${cells.join('\t')}\n`);
  return alignTabs(lines.join(''), { minWidth: 20, padding: 3 });
}

export const top: DockerCommand = {
  use: 'top CONTAINER [PS_OPTION...]',
  short: 'List the processes of a container',
  arity: [1],
  passesArguments: true,
  async action({ daemon, io, args: [name = '', ...psArgs] }) {
    io.stdout(formatProcesses(await daemon.call('top', name, psArgs)));
  },
};

export const rename: DockerCommand = {
  use: 'rename CONTAINER NEW_NAME',
  short: 'Rename a container',
  arity: [2, 2],
  async action({ daemon, io, args, podman }) {
    const [name, newName] = args.map((each) => each.trim());
    if (!name || !newName) throw new Error('Error: Neither old nor new names may be empty');
    await daemon.call('rename', name, newName).catch((error) => {
      if (podman || io.signal?.aborted) throw error;
      io.stderr(errorText(error, podman));
      throw new Error(`Error: failed to rename container named ${name}`);
    });
  },
};

export const exportFiles: DockerCommand = {
  use: 'export CONTAINER',
  short: "Export a container's file system as a tar archive",
  arity: [1, 1],
  flags: [text('output', 'Write to a file instead of standard output', { short: 'o' })],
  async action(context) {
    const { flags, daemon, args } = context;
    await checkOutputPath(context, 'failed to export container');
    return writeArchive(context, flags.string('output'), () => daemon.open('export', args[0] ?? ''));
  },
};

export const port: DockerCommand = {
  use: 'port CONTAINER [PORT]',
  short: 'List the published ports of a container',
  arity: [1, 2],
  async action({ daemon, io, args: [name = '', wanted] }) {
    const ports = openPorts(await daemon.call('container', name)).filter(
      ({ container }) => !wanted || container === Number.parseInt(wanted, 10),
    );
    if (wanted && ports.length === 0) throw new Error(`no public port '${wanted}' published for ${name}`);
    for (const port of ports) {
      const prefix = wanted ? '' : `${port.container}/tcp -> `;
      io.stdout(`${prefix}${hostIpOf(port)}:${port.host}\n`);
    }
  },
};

/** Prints the action's result for each container, or else its name. */
const perContainer = (
  action: (context: Context, name: string) => Promise<unknown>,
): Pick<DockerCommand, 'arity' | 'action'> => ({
  arity: [1],
  async action(context) {
    const { flags, daemon, args, io } = context;
    const names = flags.bool('all') ? (await daemon.call('containers')).map(({ status }) => status.id) : args;
    return forEach(context, names, async (name) => {
      const result = await action(context, name);
      io.stdout(`${result ?? name}\n`);
    });
  },
});

export const stop: DockerCommand = {
  use: 'stop CONTAINER...',
  short: 'Stop containers',
  flags: [...stopFlags, allFlag],
  ...perContainer((context, name) => context.daemon.call('stop', name, stopTimeout(context))),
};

export const kill: DockerCommand = {
  use: 'kill CONTAINER...',
  short: 'Send a signal to containers',
  flags: [text('signal', 'The signal to send', { short: 's', default: 'KILL' })],
  ...perContainer(({ daemon, flags }, name) => daemon.call('kill', name, flags.string('signal'))),
};

export const wait: DockerCommand = {
  use: 'wait CONTAINER...',
  short: 'Wait until containers stop, and print their exit codes',
  ...perContainer(({ daemon }, name) => daemon.call('wait', name)),
};

export const rm: DockerCommand = {
  use: 'rm CONTAINER...',
  short: 'Remove containers',
  flags: [
    bool('force', 'Kill a running container, and ignore a missing one', { short: 'f' }),
    bool('volumes', "Also remove the container's anonymous volumes", { short: 'v' }),
    allFlag,
  ],
  ...perContainer(({ daemon, flags }, name) =>
    daemon.call('remove', name, flags.bool('force'), flags.bool('volumes')).catch((error: Error) => {
      if (!flags.bool('force') || !error.message.startsWith('No such container')) throw error;
    }),
  ),
};
