// Translates a service into the options of the daemon's containers.

import { absolute, isWithin } from '../../base/files/path.ts';
import { parseDuration } from '../../base/lib/go-duration.ts';
import { baseImageLabel, officialImage } from '../../kubernetes/cri/official-images.ts';
import { type ContainerOptions, isPredefined, type MountOptions, type PublishedPort } from '../../nodes/dockerd/api.ts';
import type { ResourceOptions } from '../../nodes/dockerd/resources.ts';
import type { DockerConfig, HealthConfig } from '../../nodes/image-store/oci-image.ts';
import { parseRestart } from '../docker/commands/container-flags.ts';
import { parseTmpfs } from '../docker/commands/mount-flags.ts';
import { label } from './labels.ts';
import type { Project } from './loader/load.ts';
import { singular } from './loader/references.ts';
import { type Model, noNewPrivileges, type Service } from './loader/schema.ts';

type ServiceMount = NonNullable<Service['volumes']>[number];

export const defaultImage = (projectName: string, key: string): string => `${projectName}-${key}`.toLowerCase();

export function imageOf({ name, services }: Model, key: string): string {
  return services[key]?.image ?? defaultImage(name, key);
}

const nanoseconds = (duration = '0') => parseDuration(duration)! * 1e6;

function healthConfig({ healthcheck = {} }: Service): HealthConfig {
  const { test = [], disable, retries = 0 } = healthcheck;
  return {
    Test: disable ? ['NONE'] : test,
    Interval: nanoseconds(healthcheck.interval),
    Timeout: nanoseconds(healthcheck.timeout),
    Retries: retries,
    StartPeriod: nanoseconds(healthcheck.start_period),
    StartInterval: nanoseconds(healthcheck.start_interval),
  };
}

/** Secrets and configs are files that are mounted read-only. */
function fileMounts(model: Model, service: Service, kind: 'secrets' | 'configs', folder: string): ServiceMount[] {
  return (service[kind] ?? []).map(({ source: key = '', target = key }) => {
    const file = model[kind][key]?.file;
    if (!file) throw new Error(`unsupported ${singular[kind]} ${key}: only ${kind} from a file are supported here`);
    return { type: 'bind', source: file, target: absolute(target, folder), read_only: true };
  });
}

function tmpfsOptions({ size = '0', mode }: NonNullable<ServiceMount['tmpfs']>): string {
  const options = [];
  if (size !== '0') options.push(`size=${size}`);
  if (mode) options.push(`mode=${mode.toString(8)}`);
  return options.join();
}

function mountSource(model: Model, { type, source }: ServiceMount): Pick<MountOptions, 'source'> {
  if (!source) return {};
  if (type !== 'volume') return { source };
  return { source: model.volumes[source]?.name || source };
}

function mountsOf(model: Model, service: Service): MountOptions[] {
  const { volumes = [], tmpfs = [], shm_size: shmSize = '0' } = service;
  const files = [
    ...fileMounts(model, service, 'secrets', '/run/secrets'),
    ...fileMounts(model, service, 'configs', '/'),
  ];
  const mounts: MountOptions[] = [...volumes, ...files].map((mount) => ({
    type: mount.type,
    ...mountSource(model, mount),
    target: mount.target,
    readOnly: mount.read_only ?? false,
    // The short syntax implies `bind`, and so creates a missing directory.
    mustExist: !mount.bind || mount.bind.create_host_path === false,
    noCopy: mount.volume?.nocopy ?? false,
    ...(mount.tmpfs && { tmpfs: tmpfsOptions(mount.tmpfs) }),
  }));
  mounts.push(...tmpfs.map(parseTmpfs));
  const sizesShm = shmSize !== '0' && !mounts.some(({ target }) => target === '/dev/shm');
  return sizesShm ? [...mounts, parseTmpfs(`/dev/shm:size=${shmSize}`)] : mounts;
}

/** Gives each VOLUME of the image an anonymous volume, so that its data outlasts a recreation. */
export function addImageVolumes({ image, mounts = [] }: ContainerOptions, config: DockerConfig = {}): void {
  const baseImage = officialImage(config.Labels?.[baseImageLabel] ?? image);
  const paths = Object.keys(config.Volumes ?? {}).concat(baseImage?.volume ?? []);
  for (const path of paths) {
    const target = absolute(path, '/');
    const isCovered = mounts.some((mount) => isWithin(target, absolute(mount.target, '/')));
    if (!isCovered) mounts.push({ type: 'volume', target });
  }
}

function networksOf(model: Model, key: string, service: Service) {
  const { network_mode: mode, networks = { default: null } } = service;
  if (mode && isPredefined(mode)) return [{ name: mode }];

  return Object.entries(networks).map(([network, attachment]) => ({
    name: model.networks[network]?.name ?? network,
    aliases: [key, ...(attachment?.aliases ?? [])],
  }));
}

function publishedPorts({ ports = [] }: Service, replica: number): PublishedPort[] {
  return ports.map(({ target = 0, published = '', host_ip: hostIp }) => {
    // Each replica takes the next port of a range.
    const [first = 0, last = first] = published.split('-').map(Number);
    const host = Math.min(first + replica - 1, last);
    return { host, container: target, ...(hostIp === '127.0.0.1' && { isLoopback: true }) };
  });
}

function exposedPorts({ expose = [] }: Service): string[] {
  return expose.map((port) => (port.includes('/') ? port : `${port}/tcp`));
}

function environmentOf({ environment = {} }: Service): string[] {
  return Object.entries(environment)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => `${name}=${value}`);
}

/** In the daemon's options, 0 means no limit. */
function limitsOf(service: Service): ResourceOptions {
  const limits = service.deploy?.resources?.limits;
  const bytes = Number(limits?.memory ?? 0) || Number(service.mem_limit ?? 0);
  return {
    memory: Math.max(bytes, 0),
    memorySwap: Number(service.memswap_limit ?? 0),
    cpus: limits?.cpus || service.cpus || 0,
    cpuQuota: service.cpu_quota ?? 0,
    cpuPeriod: service.cpu_period ?? 0,
    cpuShares: service.cpu_shares ?? 0,
    cpusetCpus: service.cpuset ?? '',
    pidsLimit: limits?.pids || service.pids_limit || 0,
  };
}

const restartConditions = { none: 'no', 'on-failure': 'on-failure', any: 'always' } as const;

function restartPolicyOf({ restart = 'no', deploy }: Service): NonNullable<ContainerOptions['restart']> {
  if (!deploy?.restart_policy) return parseRestart(restart);
  const { condition = 'none', max_attempts: maxAttempts = 0 } = deploy.restart_policy;
  return parseRestart(`${restartConditions[condition]}:${maxAttempts}`);
}

/** `replica` counts from 1. The result's JSON goes into the config hash, so the order of its keys matters. */
export function containerOptions({ model, files }: Project, key: string, replica: number): ContainerOptions {
  const service = model.services[key]!;
  return {
    image: imageOf(model, key),
    name: service.container_name ?? `${model.name}-${key}-${replica}`,
    entrypoint: service.entrypoint,
    args: service.command ?? [],
    env: environmentOf(service),
    labels: {
      ...service.labels,
      [label('project')]: model.name,
      [label('service')]: key,
      [label('container-number')]: String(replica),
      [label('project.config_files')]: files.join(','),
      [label('oneoff')]: 'False',
    },
    user: service.user ?? '',
    workdir: service.working_dir ?? '',
    hostname: service.hostname ?? '',
    ports: publishedPorts(service, replica),
    expose: exposedPorts(service),
    stdin: service.stdin_open ?? false,
    tty: service.tty ?? false,
    networks: networksOf(model, key, service),
    restart: restartPolicyOf(service),
    healthcheck: healthConfig(service),
    stopSignal: service.stop_signal ?? '',
    extraHosts: service.extra_hosts ?? [],
    mounts: mountsOf(model, service),
    ...limitsOf(service),
    init: service.init ?? false,
    capAdd: service.cap_add ?? [],
    capDrop: service.cap_drop ?? [],
    readOnly: service.read_only ?? false,
    noNewPrivileges: service.security_opt?.some((option) => noNewPrivileges.test(option)) ?? false,
  };
}
