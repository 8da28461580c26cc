// Translates a service into the options of the daemon's containers.

import { parseDuration } from '../api/time.ts';
import { baseImageLabel, officialImage } from '../cri/official-images.ts';
import { parseTmpfs } from '../docker/commands/mount-flags.ts';
import type { ContainerOptions, MountOptions } from '../dockerd/api.ts';
import { absolute, isWithin } from '../files/path.ts';
import type { DockerConfig } from '../image-store/oci-image.ts';
import type { Project } from './loader/load.ts';
import type { Model, Service } from './loader/schema.ts';
import { label } from './project.ts';

export const imageOf = ({ name, services }: Model, key: string) =>
  services[key]?.image ?? `${name}-${key}`.toLowerCase();

function healthConfig({ test = [], disable, retries = 0, interval, timeout, ...times }: Service['healthcheck'] = {}) {
  const ns = (duration = '0') => parseDuration(duration)! * 1e6;
  const start = { StartPeriod: ns(times.start_period), StartInterval: ns(times.start_interval) };
  return { Test: disable ? ['NONE'] : test, Interval: ns(interval), Timeout: ns(timeout), Retries: retries, ...start };
}

function mountsOf(model: Model, { volumes = [], secrets = [] }: Service): MountOptions[] {
  const files = secrets.map(({ source: key = '', target = '' }) => {
    const source = model.secrets[key]?.file;
    if (!source) throw new Error(`unsupported secret ${key}: only secrets from a file are supported here`);
    return { type: 'bind' as const, source, target: absolute(target, '/run/secrets'), read_only: true };
  });
  return volumes.concat(files).map(({ type, source = '', target, read_only: readOnly = false, bind, volume }) => {
    const named = source && { source: (type === 'volume' && model.volumes[source]?.name) || source };
    // The short syntax implies `bind`, and so creates a missing directory.
    const mustExist = !bind || bind.create_host_path === false;
    return { type, ...named, target, readOnly, mustExist, noCopy: volume?.nocopy ?? false };
  });
}

/** Gives each VOLUME of the image an anonymous volume, so that its data outlasts a recreation. */
export function addImageVolumes({ image, mounts = [] }: ContainerOptions, { Volumes, Labels }: DockerConfig = {}) {
  const paths = Object.keys(Volumes ?? {}).concat(officialImage(Labels?.[baseImageLabel] ?? image)?.volume ?? []);
  for (const target of paths.map((path) => absolute(path, '/'))) {
    if (!mounts.some((each) => isWithin(target, absolute(each.target, '/')))) mounts.push({ type: 'volume', target });
  }
}

function networksOf(model: Model, key: string, { network_mode: mode = '', networks = { default: null } }: Service) {
  if (/^(bridge|host|none)$/.test(mode)) return [{ name: mode }];
  const links = Object.values(model.services).flatMap(({ links = [] }) => links.map((link) => link.split(':')));
  const aliases = [key, ...links.flatMap(([target, alias]) => (target === key && alias) || [])];
  return Object.entries(networks).map(([each, own]) => ({
    name: model.networks[each]?.name ?? each,
    aliases: aliases.concat(own?.aliases ?? []),
  }));
}

/** `number` counts a service's replicas from 1. */
export function containerOptions({ model, files }: Project, key: string, number: number): ContainerOptions {
  const service = model.services[key]!;
  const { environment = {}, ports = [], expose = [], user = '', hostname = '', tty = false } = service;
  const [policy, retries = 0] = (service.restart ?? 'no').split(':') as ['no', string?];
  const own = { project: model.name, service: key, 'container-number': number, 'project.config_files': files };
  const labels = Object.entries({ ...own, oneoff: 'False' }).map(([name, value]) => [label(name), `${value}`]);
  return {
    image: imageOf(model, key),
    name: service.container_name ?? `${model.name}-${key}-${number}`,
    entrypoint: service.entrypoint,
    args: service.command ?? [],
    env: Object.entries(environment).flatMap(([name, value]) => (value === null ? [] : `${name}=${value}`)),
    labels: { ...service.labels, ...Object.fromEntries(labels) },
    user,
    workdir: service.working_dir ?? '',
    hostname,
    ports: ports.flatMap(({ target = 0, published = '', protocol }) => {
      // Replicas share out a range of host ports.
      const [first = 0, last = first] = published.split('-').map(Number);
      return protocol === 'tcp' ? { host: Math.min(first + number - 1, last), container: target } : [];
    }),
    expose: expose.map((port) => (port.includes('/') ? port : `${port}/tcp`)),
    stdin: service.stdin_open ?? false,
    tty,
    networks: networksOf(model, key, service),
    restart: { policy, maxRetries: Number(retries) },
    healthcheck: healthConfig(service.healthcheck),
    stopSignal: service.stop_signal ?? '',
    extraHosts: service.extra_hosts ?? [],
    mounts: [...mountsOf(model, service), ...(service.tmpfs ?? []).map(parseTmpfs)],
  };
}
