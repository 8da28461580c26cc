// The subcommands that start processes: create, run, start, restart and exec.

import { array, bool, text } from '../../../command/flags.ts';
import {
  type ContainerOptions,
  type ContainerRecord,
  familiarName,
  fullName,
  type PublishedPort,
} from '../../../cri/v86/engine/api.ts';
import type { LocalPort } from '../../../kubectl/io.ts';
import { decodeText } from '../../../lib/encoding/text.ts';
import {
  assignments,
  type Context,
  DaemonError,
  type DockerCommand,
  EngineClient,
  errorText,
  forEach,
  getImage,
  readFile,
  relay,
} from './client.ts';
import { stopFlags, stopTimeout } from './containers.ts';
import { checkPlatform, platformFlag } from './platform.ts';
import { pullImage } from './transfer.ts';

const interactiveFlag = bool('interactive', 'Keep standard input open', { short: 'i' });
const processFlags = [
  interactiveFlag,
  bool('tty', 'Allocate a pseudo-TTY', { short: 't' }),
  array('env', 'Set an environment variable', { short: 'e' }),
  array('env-file', 'Read environment variables from a file'),
  text('user', 'USER[:GROUP], as names or IDs', { short: 'u' }),
  text('workdir', 'Working directory inside the container', { short: 'w' }),
];
const createFlags = [
  ...processFlags,
  text('name', 'Assign a name to the container'),
  text('entrypoint', 'Override the ENTRYPOINT of the image'),
  text('hostname', 'Container host name', { short: 'h' }),
  array('label', 'Set metadata on the container', { short: 'l' }),
  array('publish', 'Publish a TCP port: [HOST_PORT:]CONTAINER_PORT', { short: 'p' }),
  bool('publish-all', 'Publish all exposed TCP ports on free ports', { short: 'P' }),
  bool('rm', 'Remove the container when it exits'),
  bool('read-only', 'Mount the root file system read-only'),
  text('memory', 'Memory limit', { short: 'm' }),
  text('cpus', 'CPU limit'),
  platformFlag,
];

function parsePort(value: string): PublishedPort {
  const [, host, container] = /^(?:(?:(?:127\.0\.0\.1|0\.0\.0\.0):)?(\d*):)?(\d+)(?:\/tcp)?$/.exec(value) ?? [];
  const port = { host: Number(host ?? 0), container: Number(container) };
  if (port.container > 0 && Math.max(port.host, port.container) <= 65535) return port;
  throw new Error(`invalid port "${value}": use [HOST_PORT:]CONTAINER_PORT. Ranges and UDP are not supported here`);
}

function parseAmount({ flags }: Context, name: string): number {
  const [, count, unit = ''] = /^(\d*\.?\d+)([kmg]?)i?b?$/.exec(flags.string(name).toLowerCase() || '0') ?? [];
  if (!count || (unit && name === 'cpus'))
    throw new Error(`invalid argument "${flags.string(name)}" for "--${name}" flag`);
  return Number(count) * 1024 ** ' kmg'.indexOf(unit);
}

async function processOptions(context: Context) {
  const { flags, shell } = context;
  const files = await Promise.all(flags.list('env-file').map((path) => readFile(context, path)));
  const lines = files.flatMap((bytes) => decodeText(bytes).text.split('\n')).map((line) => line.trimStart());
  const env = assignments(
    [...lines.filter((line) => /^[^#]/.test(line)), ...flags.list('env')],
    shell.state.environment(),
  );
  return {
    env: Object.entries(env).map((pair) => pair.join('=')),
    user: flags.string('user'),
    workdir: flags.string('workdir'),
    stdin: flags.bool('interactive'),
    tty: flags.bool('tty'),
  };
}

async function createContainer(context: Context): Promise<ContainerRecord> {
  const { flags, engine, io, podman } = context;
  const [reference = '', ...args] = context.args;
  const ports = flags.list('publish').map(parsePort);
  const options: ContainerOptions = {
    ...(await processOptions(context)),
    image: reference,
    args,
    ports,
    name: flags.string('name'),
    hostname: flags.string('hostname'),
    entrypoint: flags.changed('entrypoint') ? [flags.string('entrypoint')].filter(Boolean) : undefined,
    labels: assignments(flags.list('label')),
    autoRemove: flags.bool('rm'),
    readOnly: flags.bool('read-only'),
    memory: Math.round(parseAmount(context, 'memory')),
    cpus: parseAmount(context, 'cpus'),
  };
  checkPlatform(context);
  if (!(await engine.call('findImage', reference, podman))) {
    io.stderr(`Unable to find image '${familiarName(fullName(reference))}' locally\n`);
    await pullImage(context, reference, io.stderr);
  }
  const { id, matched, document } = await getImage(context, reference);
  if (podman && matched) options.image = matched;
  if (flags.bool('publish-all'))
    ports.push(
      ...Object.keys(document.config?.ExposedPorts ?? {})
        .filter((port) => port.endsWith('/tcp'))
        .map(parsePort),
    );
  if (document.config?.Healthcheck)
    io.hint?.("The image's HEALTHCHECK is not run here. Kubernetes ignores it too, and uses probes.");
  return engine.call('create', id, options);
}

/** Opens the published ports on the terminal's localhost until the container exits. */
function forwardPorts({ io }: Context, { status: { id }, options }: ContainerRecord): void {
  const ports = (options.ports ?? []).map(({ host, container }) => {
    const port: LocalPort = {
      kind: 'container',
      connect: (signal) => new EngineClient({ ...io, signal }).stream('connect', [id, container]),
    };
    io.ports?.set(host, port);
    return { host, port };
  });
  const close = () => {
    for (const { host, port } of ports) if (io.ports?.get(host) === port) io.ports.delete(host);
  };
  if (ports.length > 0) new EngineClient({ ...io, signal: undefined }).call('wait', id).then(close, close);
}

async function startContainer(context: Context, container: ContainerRecord, attach: boolean): Promise<number> {
  const { engine, io, flags } = context;
  const { options, status } = container;
  for (const { host } of options.ports ?? [])
    if ((io.ports?.get(host)?.kind ?? 'container') !== 'container')
      throw new DaemonError(`listen tcp4 0.0.0.0:${host}: bind: address already in use`);
  try {
    const process = await (attach ? engine.open('startAttached', status.id) : engine.call('start', status.id));
    forwardPorts(context, container);
    if (!process) return 0;
    const code = await relay(io, process, {
      stdin: flags.bool('interactive') ? io.stdin : undefined,
      tty: options.tty,
    });
    await engine.call('wait', status.id).catch(() => {}); // already removed
    return code;
  } catch (error) {
    // Ctrl-C returns to the prompt at once, so a process that ignores the signal must not stay behind.
    if (attach) new EngineClient({ ...io, signal: undefined }).call('stop', status.id, 1).catch(() => {});
    throw error;
  }
}

export const create: DockerCommand = {
  use: 'create IMAGE [COMMAND] [ARG...]',
  short: 'Create a container without starting it',
  arity: [1],
  passesArguments: true,
  flags: createFlags,
  async action(context) {
    context.io.stdout(`${(await createContainer(context)).status.id}\n`);
  },
};

export const run: DockerCommand = {
  ...create,
  use: 'run IMAGE [COMMAND] [ARG...]',
  short: 'Create and start a container',
  flags: [...createFlags, bool('detach', 'Run in the background and print the container ID', { short: 'd' })],
  async action(context) {
    const { io, flags, podman } = context;
    try {
      const container = await createContainer(context);
      if (flags.bool('detach')) io.stdout(`${container.status.id}\n`);
      return await startContainer(context, container, !flags.bool('detach'));
    } catch (error) {
      io.signal?.throwIfAborted();
      const message = errorText(error, podman);
      io.stderr(podman ? message : `docker: ${message}`);
      if (!message.includes('OCI runtime')) return 125;
      return /no such file|not found/i.test(message) ? 127 : 126;
    }
  },
};

async function startDetached(context: Context, name: string): Promise<void> {
  await startContainer(context, await context.engine.call('container', name), false);
  context.io.stdout(`${name}\n`);
}

export const start: DockerCommand = {
  use: 'start CONTAINER...',
  short: 'Start stopped containers',
  arity: [1],
  flags: [bool('attach', "Attach to the container's output", { short: 'a' }), interactiveFlag],
  async action(context) {
    const { flags, args, engine } = context;
    if (!flags.bool('attach') && !flags.bool('interactive'))
      return forEach(context, args, (name) => startDetached(context, name));
    if (args.length > 1) throw new Error('you cannot start and attach multiple containers at once');
    return startContainer(context, await engine.call('container', args[0] ?? ''), true);
  },
};

export const restart: DockerCommand = {
  use: 'restart CONTAINER...',
  short: 'Restart containers',
  arity: [1],
  flags: stopFlags,
  action: (context) =>
    forEach(context, context.args, async (name) => {
      if ((await context.engine.call('container', name)).options.autoRemove)
        throw new Error(`${name} was started with --rm, so it cannot be restarted here`);
      await context.engine.call('stop', name, stopTimeout(context));
      await startDetached(context, name);
    }),
};

export const exec: DockerCommand = {
  use: 'exec CONTAINER COMMAND [ARG...]',
  short: 'Run a command in a running container',
  arity: [2],
  passesArguments: true,
  flags: processFlags,
  async action(context) {
    const { io, engine } = context;
    const [name = '', ...command] = context.args;
    const options = await processOptions(context);
    const process = await engine.open('exec', name, { ...options, command });
    return relay(io, process, { stdin: options.stdin ? io.stdin : undefined, tty: options.tty });
  },
};
