// The subcommands that start processes: create, run, start, restart and exec.

import { array, bool, duration, int, text } from '../../command/flags.ts';
import type { ContainerOptions, ContainerRecord, PublishedPort } from '../../dockerd/api.ts';
import type { HealthConfig } from '../../image-store/oci-image.ts';
import { decodeText } from '../../lib/encoding/text.ts';
import { assignments, type Context, type DockerCommand, errorText, forEach, readFile, relay } from '../client.ts';
import { createContainer, startAttached, startContainer } from '../lifecycle.ts';
import { stopFlags, stopTimeout } from './containers.ts';
import { mountFlags, mountOptions } from './mount-flags.ts';
import { checkPlatform, platformFlag } from './platform.ts';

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
  array('network', 'Connect the container to a network'),
  array('net', 'The same as --network'),
  array('network-alias', 'Add a name for the container on its first network'),
  array('net-alias', 'The same as --network-alias'),
  array('add-host', 'Add NAME:IP to /etc/hosts'),
  array('expose', 'Expose a port'),
  text('restart', 'no, on-failure[:MAX_RETRIES], always or unless-stopped', { default: 'no' }),
  text('stop-signal', 'The signal that stops the container'),
  text('health-cmd', 'Command that checks health'),
  duration('health-interval', 'Time between checks'),
  duration('health-timeout', 'Maximum time for one check'),
  duration('health-start-period', 'Time in which failures do not count'),
  duration('health-start-interval', 'Time between checks during the start period'),
  int('health-retries', 'Consecutive failures that make the container unhealthy'),
  bool('no-healthcheck', "Disable the image's HEALTHCHECK"),
  ...mountFlags,
  platformFlag,
];

function parsePort(value: string): PublishedPort {
  const [, host, container] = /^(?:(?:(?:127\.0\.0\.1|0\.0\.0\.0):)?(\d*):)?(\d+)(?:\/tcp)?$/.exec(value) ?? [];
  const port = { host: Number(host ?? 0), container: Number(container) };
  if (port.container > 0 && Math.max(port.host, port.container) <= 65535) return port;
  throw new Error(`invalid port "${value}": use [HOST_PORT:]CONTAINER_PORT. Ranges and UDP are not supported here`);
}

function parseExposed(value: string): string {
  const [, port, protocol = '/tcp'] = /^(\d+)(\/tcp|\/udp)?$/.exec(value) ?? [];
  if (Number(port) > 0 && Number(port) <= 65535) return `${Number(port)}${protocol}`;
  throw new Error(`invalid port "${value}" for --expose: use PORT[/PROTOCOL]. Ranges are not supported here`);
}

function parseRestart(value: string): NonNullable<ContainerOptions['restart']> {
  const [, name, count] = /^([^:]*)(?::(.*))?$/s.exec(value || 'no') ?? [];
  const policy = (['no', 'always', 'on-failure', 'unless-stopped'] as const).find((each) => each === name);
  const invalid = (reason: string) => new Error(`invalid restart policy: ${reason}`);
  if (!policy) throw invalid(`unknown policy '${name}'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'`);
  if (count && !/^\d+$/.test(count)) throw invalid('maximum retry count must be a non-negative integer');
  if (Number(count) && policy !== 'on-failure') throw invalid("maximum retry count can only be used with 'on-failure'");
  return { policy, maxRetries: Number(count ?? 0) };
}

function healthOptions({ flags }: Context): HealthConfig {
  const given = flags.given.filter(([name]) => name.startsWith('health-'));
  if (flags.bool('no-healthcheck') && given.length > 0) {
    throw new Error('--no-healthcheck conflicts with --health-* options');
  }
  if (flags.bool('no-healthcheck')) return { Test: ['NONE'] };
  for (const [name, value] of given) {
    if (name !== 'health-cmd' && value.startsWith('-')) throw new Error(`--${name} cannot be negative`);
  }
  const nanoseconds = (name: string) => Math.round(flags.duration(`health-${name}`) * 1e6);
  return {
    Test: flags.string('health-cmd') ? ['CMD-SHELL', flags.string('health-cmd')] : [],
    Interval: nanoseconds('interval'),
    Timeout: nanoseconds('timeout'),
    StartPeriod: nanoseconds('start-period'),
    StartInterval: nanoseconds('start-interval'),
    Retries: flags.int('health-retries'),
  };
}

function parseAmount({ flags }: Context, name: string): number {
  const [, count, unit = ''] = /^(\d*\.?\d+)([kmg]?)i?b?$/.exec(flags.string(name).toLowerCase() || '0') ?? [];
  if (!count || (unit && name === 'cpus')) {
    throw new Error(`invalid argument "${flags.string(name)}" for "--${name}" flag`);
  }
  return Number(count) * 1024 ** ' kmg'.indexOf(unit);
}

async function processOptions(context: Context) {
  const { flags, io } = context;
  const files = await Promise.all(flags.list('env-file').map((path) => readFile(context, path)));
  const lines = files.flatMap((bytes) => decodeText(bytes).text.split('\n')).map((line) => line.trimStart());
  const env = assignments([...lines.filter((line) => /^[^#]/.test(line)), ...flags.list('env')], io.environment());
  return {
    env: Object.entries(env).map((pair) => pair.join('=')),
    user: flags.string('user'),
    workdir: flags.string('workdir'),
    stdin: flags.bool('interactive'),
    tty: flags.bool('tty'),
  };
}

async function createFromFlags(context: Context): Promise<ContainerRecord> {
  const { flags } = context;
  const [reference = '', ...args] = context.args;
  const [first = 'bridge', ...others] = flags.given.flatMap(([name, value]) =>
    /^net(work)?$/.test(name) ? value : [],
  );
  const aliases = [...flags.list('network-alias'), ...flags.list('net-alias')];
  if (first === 'host' && flags.changed('publish')) {
    context.io.stderr('WARNING: Published ports are discarded when using host network mode\n');
  }
  const options: ContainerOptions = {
    ...(await processOptions(context)),
    image: reference,
    args,
    ports: flags.list('publish').map(parsePort),
    publishAll: flags.bool('publish-all'),
    name: flags.string('name'),
    hostname: flags.string('hostname'),
    entrypoint: flags.changed('entrypoint') ? [flags.string('entrypoint')].filter(Boolean) : undefined,
    labels: assignments(flags.list('label')),
    autoRemove: flags.bool('rm'),
    readOnly: flags.bool('read-only'),
    memory: Math.round(parseAmount(context, 'memory')),
    cpus: parseAmount(context, 'cpus'),
    networks: [{ name: first, aliases }, ...others.map((name) => ({ name }))],
    extraHosts: flags.list('add-host'),
    expose: flags.list('expose').map(parseExposed),
    restart: parseRestart(flags.string('restart')),
    stopSignal: flags.string('stop-signal'),
    healthcheck: healthOptions(context),
    mounts: mountOptions(context),
  };
  checkPlatform(context);
  return createContainer(context, options);
}

export const create: DockerCommand = {
  use: 'create IMAGE [COMMAND] [ARG...]',
  short: 'Create a container without starting it',
  arity: [1],
  passesArguments: true,
  flags: createFlags,
  async action(context) {
    context.io.stdout(`${(await createFromFlags(context)).status.id}\n`);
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
      const container = await createFromFlags(context);
      if (!flags.bool('detach')) return await startAttached(context, container, flags.bool('interactive'));
      io.stdout(`${container.status.id}\n`);
      await startContainer(context, container);
      return 0;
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
  await startContainer(context, await context.daemon.call('container', name));
  context.io.stdout(`${name}\n`);
}

export const start: DockerCommand = {
  use: 'start CONTAINER...',
  short: 'Start stopped containers',
  arity: [1],
  flags: [bool('attach', "Attach to the container's output", { short: 'a' }), interactiveFlag],
  async action(context) {
    const { flags, args, daemon } = context;
    if (!flags.bool('attach') && !flags.bool('interactive')) {
      return forEach(context, args, (name) => startDetached(context, name));
    }
    if (args.length > 1) throw new Error('you cannot start and attach multiple containers at once');
    return startAttached(context, await daemon.call('container', args[0] ?? ''), flags.bool('interactive'));
  },
};

export const restart: DockerCommand = {
  use: 'restart CONTAINER...',
  short: 'Restart containers',
  arity: [1],
  flags: stopFlags,
  action: (context) =>
    forEach(context, context.args, async (name) => {
      if ((await context.daemon.call('container', name)).options.autoRemove) {
        throw new Error(`${name} was started with --rm, so it cannot be restarted here`);
      }
      await context.daemon.call('stop', name, stopTimeout(context));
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
    const { io, daemon } = context;
    const [name = '', ...command] = context.args;
    const options = await processOptions(context);
    const process = await daemon.open('exec', name, { ...options, command });
    return relay(io, process, { stdin: options.stdin ? io.stdin : undefined, tty: options.tty });
  },
};
