// Turns the flags of create, run and exec into the options of a container or a process.

import { array, bool, duration, int, text } from '../../../base/command/flags.ts';
import { nanosecondsPerMs } from '../../../base/lib/go-duration.ts';
import { maxPort } from '../../../base/lib/integer-limits.ts';
import { allCapabilities } from '../../../kubernetes/cri/capabilities.ts';
import type { ContainerOptions, PublishedPort } from '../../../nodes/dockerd/api.ts';
import type { HealthConfig } from '../../../nodes/image-store/oci-image.ts';
import { assignments, type Context } from '../client.ts';
import { readEnvFiles } from './env-file.ts';
import { mountFlags, mountOptions } from './mount-flags.ts';
import { platformFlag } from './platform.ts';
import { resourceFlags, resourceOptions } from './resource-flags.ts';

const capabilityChoices = ['ALL', ...allCapabilities];

export const interactiveFlag = bool('interactive', 'Keep standard input open', { short: 'i' });
export const processFlags = [
  interactiveFlag,
  bool('tty', 'Allocate a pseudo-TTY', { short: 't' }),
  array('env', 'Set an environment variable', { short: 'e' }),
  array('env-file', 'Read environment variables from a file'),
  text('user', 'USER[:GROUP], as names or IDs', { short: 'u' }),
  text('workdir', 'Working directory inside the container', { short: 'w' }),
];
export const createFlags = [
  ...processFlags,
  text('name', 'Assign a name to the container'),
  text('entrypoint', 'Override the ENTRYPOINT of the image'),
  text('hostname', 'Container host name', { short: 'h' }),
  array('label', 'Set metadata on the container', { short: 'l' }),
  array('publish', 'Publish a TCP port: [HOST_PORT:]CONTAINER_PORT', { short: 'p' }),
  bool('publish-all', 'Publish all exposed TCP ports on free ports', { short: 'P' }),
  bool('rm', 'Remove the container when it exits'),
  bool('read-only', 'Mount the root file system read-only'),
  bool('init', 'Run an init as PID 1, which forwards signals and reaps zombies'),
  array('cap-add', 'Add a Linux capability, or ALL', { choices: capabilityChoices }),
  array('cap-drop', 'Drop a Linux capability, or ALL', { choices: capabilityChoices }),
  ...resourceFlags,
  array('network', 'Connect the container to a network'),
  array('net', 'The same as --network'),
  array('network-alias', 'Add a name for the container on its first network'),
  array('net-alias', 'The same as --network-alias'),
  array('link', 'Reach another container by name: CONTAINER[:ALIAS]'),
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

/** [[IP:][HOST]:]CONTAINER[/tcp] */
const publishedPort = /^(?:(?:(?:(?<loopback>127\.0\.0\.1)|0\.0\.0\.0):)?(?<host>\d*):)?(?<container>\d+)(?:\/tcp)?$/;
const exposedPort = /^(?<port>\d+)(?<protocol>\/tcp|\/udp)?$/;
const restartPolicy = /^(?<name>[^:]*)(?::(?<count>.*))?$/s;
const restartPolicies = ['no', 'always', 'on-failure', 'unless-stopped'] as const;

function parsePort(value: string): PublishedPort {
  const { loopback, host, container } = publishedPort.exec(value)?.groups ?? {};
  const port = { host: Number(host ?? 0), container: Number(container), ...(loopback && { isLoopback: true }) };
  if (port.container > 0 && Math.max(port.host, port.container) <= maxPort) return port;
  throw new Error(`invalid port "${value}": use [HOST_PORT:]CONTAINER_PORT. Ranges and UDP are not supported here`);
}

function parseExposed(value: string): string {
  const { port, protocol = '/tcp' } = exposedPort.exec(value)?.groups ?? {};
  if (Number(port) > 0 && Number(port) <= maxPort) return `${Number(port)}${protocol}`;
  throw new Error(`invalid port "${value}" for --expose: use PORT[/PROTOCOL]. Ranges are not supported here`);
}

export function parseRestart(value: string): NonNullable<ContainerOptions['restart']> {
  const { name, count } = restartPolicy.exec(value || 'no')?.groups ?? {};
  const policy = restartPolicies.find((each) => each === name);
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
  const nanoseconds = (name: string) => Math.round(flags.duration(`health-${name}`) * nanosecondsPerMs);
  return {
    Test: flags.string('health-cmd') ? ['CMD-SHELL', flags.string('health-cmd')] : [],
    Interval: nanoseconds('interval'),
    Timeout: nanoseconds('timeout'),
    StartPeriod: nanoseconds('start-period'),
    StartInterval: nanoseconds('start-interval'),
    Retries: flags.int('health-retries'),
  };
}

/** CONTAINER[:ALIAS]. The form that `inspect` prints, /CONTAINER:/OTHER/ALIAS, is accepted too. */
function parseLink(value: string): { container: string; alias: string } {
  const invalid = (reason: string) => new Error(`invalid argument "${value}" for "--link" flag: ${reason}`);
  if (!value) throw invalid('empty string specified for links');
  const [container = '', alias = container, ...rest] = value.split(':');
  if (rest.length > 0) throw invalid(`bad format for links: ${value}`);
  if (!container.startsWith('/')) return { container, alias: alias || container };
  return { container: container.slice(1), alias: alias.slice(alias.lastIndexOf('/') + 1) };
}

export async function processOptions(context: Context) {
  const { flags, io } = context;
  const fromFiles = await readEnvFiles(context);
  const env = assignments([...fromFiles, ...flags.list('env')], io.environment());
  return {
    env: Object.entries(env).map((pair) => pair.join('=')),
    user: flags.string('user'),
    workdir: flags.string('workdir'),
    stdin: flags.bool('interactive'),
    tty: flags.bool('tty'),
  };
}

/** An empty --entrypoint clears that of the image. */
function entrypointOption({ flags }: Context): string[] | undefined {
  if (!flags.changed('entrypoint')) return undefined;
  const program = flags.string('entrypoint');
  return program ? [program] : [];
}

export async function createOptions(context: Context): Promise<ContainerOptions> {
  const { flags } = context;
  const [reference = '', ...args] = context.args;
  const networkFlags = flags.given.filter(([name]) => name === 'network' || name === 'net');
  const [first = 'bridge', ...others] = networkFlags.map(([, value]) => value);
  const aliases = [...flags.list('network-alias'), ...flags.list('net-alias')];
  if (first === 'host' && flags.changed('publish')) {
    context.io.stderr('WARNING: Published ports are discarded when using host network mode\n');
  }

  return {
    ...(await processOptions(context)),
    image: reference,
    args,
    ports: flags.list('publish').map(parsePort),
    publishAll: flags.bool('publish-all'),
    name: flags.string('name'),
    hostname: flags.string('hostname'),
    entrypoint: entrypointOption(context),
    labels: assignments(flags.list('label')),
    autoRemove: flags.bool('rm'),
    readOnly: flags.bool('read-only'),
    init: flags.bool('init'),
    capAdd: flags.list('cap-add'),
    capDrop: flags.list('cap-drop'),
    ...resourceOptions(context),
    links: flags.list('link').map(parseLink),
    networks: [{ name: first, aliases }, ...others.map((name) => ({ name }))],
    extraHosts: flags.list('add-host'),
    expose: flags.list('expose').map(parseExposed),
    restart: parseRestart(flags.string('restart')),
    stopSignal: flags.string('stop-signal'),
    healthcheck: healthOptions(context),
    mounts: mountOptions(context),
  };
}
