// crictl's subcommands for containers.

import { bool, int, text } from '../../../base/command/flags.ts';
import { timeAgo } from '../../../base/command/human-units.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { parseTime } from '../../../kubernetes/api/time.ts';
import { logFormatter } from '../../../kubernetes/cri/log-format.ts';
import type { ContainerConfig, ContainerStatus, ExecOptions } from '../../../kubernetes/cri/runtime.ts';
import { out } from '../../command.ts';
import { Input } from '../../interpreter/streams.ts';
import { callUnits, type NodeCommand, type NodeContext } from '../node-cli.ts';
import { runInGuest } from '../ssh/guest.ts';
import {
  filterFlags,
  findByIds,
  namespaceOf,
  nanoseconds,
  objectFlags,
  printList,
  printObjects,
  select,
  shortId,
  tableFlags,
  timestamp,
} from './common.ts';

const states = { created: 'Created', running: 'Running', exited: 'Exited', unknown: 'Unknown' };
const notFoundExitCode = 127;

const find = async ({ node, args }: NodeContext, ids = args) =>
  findByIds(await node.runtime.listContainers(), ids, 'container');

const criContainer = ({ id, metadata, state, image, imageRef, labels, annotations }: ContainerStatus) => ({
  id,
  metadata,
  state: `CONTAINER_${state.toUpperCase()}`,
  image: { image },
  imageRef,
  labels,
  annotations,
});

async function ps(context: NodeContext): Promise<void> {
  const { node, flags, now } = context;
  const [containers, images] = await Promise.all([node.runtime.listContainers(), node.runtime.listImages()]);
  const imageId = ({ imageRef }: ContainerStatus) =>
    images.find(({ repoDigests }) => repoDigests.includes(imageRef))?.id ?? imageRef;
  // An unknown image gets the empty ID, so that the filter still applies.
  const image = flags.changed('image')
    ? ((await node.runtime.imageStatus(flags.string('image')))?.id ?? '')
    : undefined;
  const anyState = flags.bool('all') || ['state', 'latest', 'last'].some((name) => flags.changed(name));
  const candidates = containers.filter(
    (each) =>
      (anyState || each.state === 'running') &&
      each.podSandboxId.startsWith(flags.string('pod')) &&
      (image === undefined || imageId(each) === image),
  );
  const selected = select(candidates, flags, Object.keys(states));
  const items = selected.map((each) => ({
    ...criContainer(each),
    podSandboxId: each.podSandboxId,
    createdAt: nanoseconds(each.createdAt),
  }));
  printList(context, 'containers', items, [
    ['CONTAINER', 'IMAGE', 'CREATED', 'STATE', 'NAME', 'ATTEMPT', 'POD ID', 'POD', 'NAMESPACE'],
    ...selected.map((each) => [
      shortId(each.id, flags),
      shortId(imageId(each), flags),
      timeAgo(now - each.createdAt),
      states[each.state],
      each.metadata.name,
      each.metadata.attempt,
      shortId(each.podSandboxId, flags),
      each.labels['io.kubernetes.pod.name'] ?? 'unknown',
      namespaceOf(each),
    ]),
  ]);
}

async function inspect(context: NodeContext): Promise<void> {
  const { runtimeName } = await context.node.runtime.version();
  const describe = async (container: ContainerStatus) => {
    const { id, exitCode, reason, message, pid, podSandboxId } = container;
    const config = await callUnits<ContainerConfig>(context, `/containerd/config?id=${id}`);
    const { mounts, resources } = config;
    return {
      info: { config, pid, runtimeType: runtimeName, sandboxID: podSandboxId },
      status: {
        ...criContainer(container),
        createdAt: timestamp(container.createdAt),
        startedAt: timestamp(container.startedAt),
        finishedAt: timestamp(container.finishedAt),
        exitCode,
        reason,
        message,
        mounts,
        resources: { linux: resources },
      },
    };
  };
  printObjects(context, await Promise.all((await find(context)).map(describe)));
}

async function logs(context: NodeContext): Promise<void> {
  const { node, flags, run, now, args } = context;
  const containers = await node.runtime.listContainers();
  const current = findByIds(containers, args.slice(0, 1), 'container')[0]!;
  const { name, attempt } = current.metadata;
  const container = flags.bool('previous')
    ? containers.find(
        ({ podSandboxId, metadata }) =>
          podSandboxId === current.podSandboxId && metadata.name === name && metadata.attempt === attempt - 1,
      )
    : current;
  if (!container) throw new Error(`previous terminated container ${name} not found`);
  const since = flags.string('since');
  const sinceTime = since ? (parseTime(since) ?? now - Number(parseDuration(since))) : undefined;
  if (Number.isNaN(sinceTime)) throw new Error(`failed to parse value as time or duration: "${since}"`);
  const tailLines = flags.int('tail') < 0 ? undefined : flags.int('tail');
  const format = logFormatter(flags.bool('timestamps'));
  for await (const line of node.runtime.logs(container.id, {
    follow: flags.bool('follow'),
    tailLines,
    sinceTime,
    signal: run.signal,
  })) {
    const bytes = format(line);
    await run.outputs.get(line.stream === 'stdout' ? 1 : 2)?.(bytes);
  }
}

async function exec(context: NodeContext): Promise<number> {
  const { node, flags, run, args } = context;
  const { id } = (await find(context, args.slice(0, 1)))[0]!;
  const command = args.slice(args[1] === '--' ? 2 : 1);
  if (command.length === 0) throw new Error('a command is required: crictl exec CONTAINER-ID COMMAND [ARG...]');
  const inContainer = { ...node, exec: (options: ExecOptions) => node.runtime.exec(id, { ...options, command }) };
  const execContext = flags.bool('interactive') ? run : { ...run, input: Input.empty() };
  return (await runInGuest(inContainer, command, execContext)) ?? notFoundExitCode;
}

async function stop(context: NodeContext): Promise<void> {
  const { node, flags, run, args } = context;
  for (const [index, { id }] of (await find(context)).entries()) {
    await node.runtime.stopContainer(id, flags.int('timeout'));
    out(run, `${args[index]}\n`);
  }
}

async function remove(context: NodeContext): Promise<void> {
  const { node, flags, run, args } = context;
  const containers = await (flags.bool('all') ? node.runtime.listContainers() : find(context));
  const errors: string[] = [];
  for (const [index, { id, state }] of containers.entries()) {
    if (state === 'running' && !flags.bool('force')) {
      errors.push(`container "${args[index] ?? id}" is running, please stop it first`);
      continue;
    }
    await node.runtime.stopContainer(id, 0);
    await node.runtime.removeContainer(id);
    out(run, `${args[index] ?? id}\n`);
  }
  if (errors.length > 0) throw new Error(errors.join('\n'));
}

export const containerCommands: NodeCommand[] = [
  {
    use: 'ps',
    short: 'List containers',
    action: ps,
    flags: [
      ...tableFlags,
      ...filterFlags,
      bool('all', 'Include containers that are not running', { short: 'a' }),
      text('pod', 'Filter by pod ID', { short: 'p' }),
      text('image', 'Filter by image'),
    ],
  },
  { use: 'inspect CONTAINER-ID...', short: 'Show the status of containers', action: inspect, flags: objectFlags },
  {
    use: 'logs CONTAINER-ID',
    short: "Print a container's log",
    action: logs,
    flags: [
      bool('follow', 'Wait for new lines', { short: 'f' }),
      bool('previous', 'Print the log of the previous attempt', { short: 'p' }),
      bool('timestamps', 'Show timestamps', { short: 't' }),
      text('since', 'Start at this RFC 3339 time, or this long ago'),
      int('tail', 'Print only the last lines', { default: '-1' }),
    ],
  },
  {
    use: 'exec CONTAINER-ID COMMAND...',
    short: 'Run a command in a container',
    action: exec,
    passesArguments: true,
    flags: [
      bool('interactive', 'Pass standard input', { short: 'i' }),
      bool('tty', 'Allocate a TTY, which -i does in a terminal', { short: 't' }),
    ],
  },
  {
    use: 'stop CONTAINER-ID...',
    short: 'Stop containers',
    action: stop,
    flags: [int('timeout', 'Seconds to wait before killing', { short: 't' })],
  },
  {
    use: 'rm CONTAINER-ID...',
    short: 'Remove containers',
    action: remove,
    flags: [bool('all', 'Remove all containers', { short: 'a' }), bool('force', 'Stop them first', { short: 'f' })],
  },
];
