// A DockerReader over containers that a test describes.

import type { Connections, ContainerOptions, ContainerRecord, VolumeRecord } from '../../../nodes/dockerd/api.ts';
import { rules } from '../../rules/registry.ts';
import type { ComposeService, DockerReader } from '../reader.ts';

export const now = 1_000_000;

export interface FakeContainer extends Partial<Omit<ContainerOptions, 'networks'>> {
  name: string;
  /** Makes it a replica of this service, in the project `shop`. */
  service?: string;
  /** Default: the default bridge, or the project's network. */
  networks?: string[];
  /** Makes it an exited container. */
  exitCode?: number;
  status?: Partial<ContainerRecord['status']>;
  record?: Partial<ContainerRecord>;
  /** "80" or "127.0.0.1:80". */
  listens?: string[];
  log?: string[];
  imageFiles?: string[];
  connections?: Partial<Connections>;
}

export interface FakeHost {
  services?: (Partial<ComposeService> & { name: string })[];
  /** The listings of mounts, by source. */
  directories?: Record<string, string[]>;
  files?: Record<string, string>;
  volumes?: Pick<VolumeRecord, 'name' | 'createdAt'>[];
}

/** The first container has the address 172.19.0.2, and the others follow. */
function recordOf(fake: FakeContainer, index: number): ContainerRecord {
  const { service, networks, exitCode, status, record, listens, log, imageFiles, connections, ...given } = fake;
  const ip = `172.19.0.${index + 2}`;
  const names = networks ?? [service ? 'shop_default' : 'bridge'];
  const labels = service ? { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': service } : {};
  const options = { image: 'app', env: [], labels, networks: names.map((name) => ({ name })), ...given };
  const exit = exitCode === undefined ? {} : { state: 'exited', exitCode, finishedAt: now - 1000 };
  const times = { createdAt: now - 61_000, startedAt: now - 60_000 };
  return {
    name: fake.name,
    hostname: `host${index}`,
    imageId: 'sha256:1',
    options,
    config: { Env: options.env, Cmd: options.args ?? ['server'], Healthcheck: options.healthcheck },
    status: { id: `abc${index}`, state: 'running', exitCode: 0, reason: '', ...times, ...exit, ...status },
    ip,
    networks: Object.fromEntries(names.map((name) => [name, { ip, aliases: service ? [service] : [] }])),
    bridgeLinks: [],
    user: { uid: 0, gid: 0 },
    restartCount: 0,
    restarting: false,
    ...record,
  } as ContainerRecord;
}

function socketOf(text: string) {
  const [port, address = '0.0.0.0'] = text.split(':').reverse();
  return { protocol: 'TCP', address, port: Number(port) };
}

export function fakeDocker(fakes: FakeContainer[], host: FakeHost = {}): DockerReader {
  const records = fakes.map(recordOf);
  const fakeOf = (container: ContainerRecord) => fakes[records.indexOf(container)]!;
  return {
    rules,
    instant: { date: now, steps: undefined },
    containers: records.filter(({ removedAt }) => !removedAt),
    removed: records.filter(({ removedAt }) => removedAt),
    async activity(container) {
      const listeners = (fakeOf(container).listens ?? []).map(socketOf);
      return container.status.state === 'running' ? { listeners, isBusy: false } : undefined;
    },
    log: async (container) => (fakeOf(container).log ?? []).map((text) => ({ text, time: now - 1000 })),
    async inspect({ name, config }) {
      return { name, argv: config.Cmd ?? [], imageArgv: ['server'], uid: 0, workingDirectory: '/app' };
    },
    async imageFiles(container) {
      const paths = fakeOf(container).imageFiles;
      return paths && { name: container.name, paths, complete: true, lines: [] };
    },
    connections: async (container) => ({ attempts: [], failedLookups: [], ...fakeOf(container).connections }),
    images: async () => [],
    findImage: async () => ({ id: 'sha256:1' }) as Awaited<ReturnType<DockerReader['findImage']>>,
    volumes: async () => (host.volumes ?? []).map((volume) => ({ labels: {}, anonymous: false, ...volume })),
    mountFiles: async ({ source = '' }) => host.directories?.[source],
    readFile: async (path) => host.files?.[path],
    fileExists: async (path) => host.files?.[path] !== undefined,
    async serviceOf(container) {
      const given = host.services?.find(({ name }) => name === fakeOf(container).service);
      const defaults = { project: 'shop', files: [], modifiedAt: 0, dependsOn: {}, buildContext: undefined };
      return given && { ...defaults, ...given, options: { ...container.options, ...given.options } };
    },
  };
}
