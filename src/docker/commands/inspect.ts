// docker inspect, with those fields of the Engine API that have a meaning here.

import { text } from '../../command/flags.ts';
import { type ContainerRecord, type ImageRecord, type PublishedPort, volumeDirectory } from '../../dockerd/api.ts';
import { type Context, type DockerCommand, displayName, forEach, getImage } from '../client.ts';
import { commandOf, openPorts, stateOf } from './containers.ts';
import { formatter } from './format.ts';
import { sizeOf } from './images.ts';
import { describeNetwork } from './networks.ts';
import { describeVolume } from './volumes.ts';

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

const bindings = (ports: PublishedPort[] = []) =>
  Object.fromEntries(
    ports.map(({ container }) => [
      `${container}/tcp`,
      ports
        .filter((port) => port.container === container)
        .map(({ host }) => ({ HostIp: '0.0.0.0', HostPort: String(host) })),
    ]),
  );

function describeContainer(container: ContainerRecord) {
  const { status, options, health, restarting } = container;
  const [Path, ...Args] = commandOf(container);
  const Running = status.state === 'running' || restarting;
  const Networks = Object.fromEntries(
    Object.entries(container.networks).map(([name, { ip, aliases }]) => [
      name,
      { Aliases: aliases, IPAddress: Running ? ip : '' },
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
      Error: status.message,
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
      Memory: options.memory,
      NanoCpus: Math.round((options.cpus ?? 0) * 1e9),
      PortBindings: bindings(options.ports),
      ReadonlyRootfs: options.readOnly,
    },
    Mounts: (options.mounts ?? []).map(({ type, source = '', target, readOnly }) => ({
      Type: type,
      ...(type === 'volume' ? { Name: source, Source: `${volumeDirectory(source)}/_data` } : { Source: source }),
      Destination: target,
      RW: !readOnly,
    })),
    Config: { ...emptyConfig, ...container.config, Image: options.image, Tty: options.tty, OpenStdin: options.stdin },
    NetworkSettings: { IPAddress: Networks.bridge?.IPAddress ?? '', Ports: bindings(openPorts(container)), Networks },
  };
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
    const { flags, io, daemon } = context;
    const type = kind ?? flags.string('type');
    if (!['', 'image', 'container', 'network', 'volume'].includes(type))
      throw new Error(`"${type}" is not a valid value for --type`);
    const found: object[] = [];
    const code = await forEach(context, context.args, async (name) => {
      const image = async () => describeImage(context, await getImage(context, name));
      const container = async () => describeContainer(await daemon.call('container', name));
      const missing = (error: Error) =>
        Promise.reject(/^No such/.test(error.message) ? new Error(`Error: No such object: ${name}`) : error);
      const network = () => describeNetwork(context, name);
      const volume = () => describeVolume(context, name);
      const networkOrVolume = () => network().catch(volume);
      const others = (error: Error) => networkOrVolume().catch(() => missing(error));
      const any = () => container().catch(image).catch(others);
      found.push(await ({ image, container, network, volume }[type] ?? any)());
    });
    const format = flags.string('format');
    if (['', 'json'].includes(format)) io.stdout(`${JSON.stringify(found, null, format ? 0 : 4)}\n`);
    else for (const line of found.map(formatter(format))) io.stdout(`${line}\n`);
    return code;
  },
});
