// docker inspect, with those fields of the Engine API that have a meaning here.

import { text } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { capabilityName } from '../../../kubernetes/cri/capabilities.ts';
import {
  type ContainerRecord,
  commandOf,
  hostIpOf,
  type ImageRecord,
  isPredefined,
  type PublishedPort,
  stateOf,
  volumeDirectory,
} from '../../../nodes/dockerd/api.ts';
import { type Context, type DockerCommand, displayName, forEach, getImage } from '../client.ts';
import { openPorts } from './containers.ts';
import { formatter } from './format.ts';
import { sizeOf } from './images.ts';
import { describeNetwork } from './networks.ts';
import { describeVolume } from './volumes.ts';

const objectTypes = ['container', 'image', 'network', 'volume'];
const nanoCpusPerCpu = 1e9;

const timestamp = (time: number) => (time ? new Date(time).toISOString() : '0001-01-01T00:00:00Z');
const emptyConfig = {
  User: '',
  Env: [],
  Cmd: [],
  Entrypoint: [],
  WorkingDir: '',
  Labels: {},
  ExposedPorts: {},
  Volumes: {},
};

function describeImage(context: Context, image: ImageRecord) {
  const { created = '', author = '', config, architecture, os, rootfs } = image.document;
  return {
    Id: image.id,
    RepoTags: image.names.filter((name) => !name.includes('@')).map((name) => displayName(context, name)),
    RepoDigests: image.repoDigests.map((name) => displayName(context, name)),
    Created: created,
    Author: author,
    Config: { ...emptyConfig, ...config },
    Architecture: architecture,
    Os: os,
    Size: sizeOf(image),
    RootFS: { Type: 'layers', Layers: rootfs.diff_ids },
  };
}

function bindings(ports: PublishedPort[] = []) {
  const byPort: Record<string, object[]> = {};
  for (const port of ports) {
    const key = `${port.container}/tcp`;
    byPort[key] ??= [];
    byPort[key].push({ HostIp: hostIpOf(port), HostPort: String(port.host) });
  }
  return byPort;
}

/** The Engine API has null for an empty list. */
const listOrNull = (items: string[]) => (items.length > 0 ? items : null);

function capabilityList(names: string[] = []) {
  const canonical = names.map(capabilityName).map((name) => (name === 'ALL' ? name : `CAP_${name}`));
  return listOrNull([...new Set(canonical)].sort());
}

export function describeContainer(container: ContainerRecord) {
  const { status, options, health, restarting } = container;
  const [Path, ...Args] = commandOf(container);
  const Running = status.state === 'running' || restarting;
  const links = (options.links ?? []).map((link) => `${link.container}:${link.alias}`);
  const Networks = Object.fromEntries(
    Object.entries(container.networks).map(([name, { ip, aliases }]) => [
      name,
      { Links: isPredefined(name) ? null : listOrNull(links), Aliases: aliases, IPAddress: Running ? ip : '' },
    ]),
  );
  return {
    Id: status.id,
    Created: timestamp(status.createdAt),
    Path,
    Args,
    State: {
      Status: stateOf(container),
      Running,
      Restarting: restarting,
      OOMKilled: status.reason === 'OOMKilled',
      Pid: status.pid,
      ExitCode: status.exitCode,
      Error: container.startError ?? status.message,
      StartedAt: timestamp(status.startedAt),
      FinishedAt: timestamp(status.finishedAt),
      Health: health && {
        Status: health.status,
        FailingStreak: health.failingStreak,
        Log: health.log.map(({ start, end, exitCode, output }) => ({
          Start: timestamp(start),
          End: timestamp(end),
          ExitCode: exitCode,
          Output: output,
        })),
      },
    },
    RestartCount: container.restartCount,
    Image: container.imageId,
    Name: `/${container.name}`,
    HostConfig: {
      AutoRemove: options.autoRemove,
      NetworkMode: options.networks?.[0]?.name ?? 'bridge',
      ExtraHosts: options.extraHosts,
      RestartPolicy: { Name: options.restart?.policy ?? 'no', MaximumRetryCount: options.restart?.maxRetries ?? 0 },
      Links: listOrNull(container.bridgeLinks.map(({ name, alias }) => `/${name}:/${container.name}/${alias}`)),
      Init: options.init || null,
      CapAdd: capabilityList(options.capAdd),
      CapDrop: capabilityList(options.capDrop),
      Memory: options.memory ?? 0,
      MemorySwap: options.memorySwap || 2 * (options.memory ?? 0),
      NanoCpus: Math.round((options.cpus ?? 0) * nanoCpusPerCpu),
      CpuQuota: options.cpuQuota ?? 0,
      CpuPeriod: options.cpuPeriod ?? 0,
      CpuShares: options.cpuShares ?? 0,
      CpusetCpus: options.cpusetCpus ?? '',
      PidsLimit: options.pidsLimit || null,
      PortBindings: bindings(options.ports),
      ReadonlyRootfs: options.readOnly,
    },
    Mounts: (options.mounts ?? []).map(({ type, source = '', target, readOnly }) => ({
      Type: type,
      ...(type === 'volume' ? { Name: source, Source: `${volumeDirectory(source)}/_data` } : { Source: source }),
      Destination: target,
      RW: !readOnly,
    })),
    Config: {
      Hostname: container.hostname,
      ...emptyConfig,
      ...container.config,
      Image: options.image,
      Tty: options.tty,
      OpenStdin: options.stdin,
    },
    NetworkSettings: { IPAddress: Networks.bridge?.IPAddress ?? '', Ports: bindings(openPorts(container)), Networks },
  };
}

/** Without a type, tries each in turn. If all fail, the error for the image decides the message. */
async function describeObject(context: Context, name: string, type: string): Promise<object> {
  if (type === 'container') return describeContainer(await context.daemon.call('container', name));
  if (type === 'image') return describeImage(context, await getImage(context, name));
  if (type === 'network') return describeNetwork(context, name);
  if (type === 'volume') return describeVolume(context, name);

  let imageError: unknown;
  for (const candidate of objectTypes) {
    try {
      return await describeObject(context, name, candidate);
    } catch (error) {
      if (candidate === 'image') imageError = error;
    }
  }
  if (messageOf(imageError).startsWith('No such')) throw new Error(`Error: No such object: ${name}`);
  throw imageError;
}

export const inspect = (kind?: 'image' | 'container' | 'network' | 'volume'): DockerCommand => ({
  use: 'inspect NAME|ID...',
  short: `Show the details of ${kind ?? 'containers or image'}s`,
  arity: [1],
  flags: [
    text('format', "'json' or a Go template", { short: 'f' }),
    ...(kind ? [] : [text('type', 'image, container, network or volume')]),
  ],
  async action(context) {
    const { flags, io } = context;
    const type = kind ?? flags.string('type');
    if (type && !objectTypes.includes(type)) throw new Error(`"${type}" is not a valid value for --type`);
    const found: object[] = [];
    const code = await forEach(context, context.args, async (name) => {
      found.push(await describeObject(context, name, type));
    });

    const format = flags.string('format');
    if (!format) io.stdout(`${JSON.stringify(found, null, 4)}\n`);
    else if (format === 'json') io.stdout(`${JSON.stringify(found)}\n`);
    else for (const line of found.map(formatter(format))) io.stdout(`${line}\n`);
    return code;
  },
});
