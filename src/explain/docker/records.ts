// Reads a container's record, and cites it with the field names of `docker inspect`.

import { shellQuote } from '../../base/lib/shell-quote.ts';
import { type ContainerRecord, isPredefined, type MountOptions, stateOf } from '../../nodes/dockerd/api.ts';
import type { Platform } from '../diagnose/containers/wording.ts';
import type { ObjectKey } from '../explanation.ts';
import {
  composeServiceKind,
  dockerContainerKind,
  type FieldObservation,
  field,
  locatedAt,
  type Observation,
} from '../observation.ts';

export const containerKey = ({ name }: { name: string }): ObjectKey => ({ kind: dockerContainerKind, name });

export const serviceKey = ({ name }: { name: string }): ObjectKey => ({ kind: composeServiceKind, name });

export const inspected = (container: ContainerRecord, path: string, value: unknown): FieldObservation => ({
  ...field(containerKey(container), path, value),
  ...(container.removedAt ? { isRemoved: true } : {}),
});

export const isRunning = ({ status }: ContainerRecord): boolean => status.state === 'running';

/** Empty unless Compose created the container. */
export const composeLabel = ({ options }: ContainerRecord, name: 'project' | 'service'): string =>
  options.labels?.[`com.docker.compose.${name}`] ?? '';

export const isComposed = (container: ContainerRecord): boolean => composeLabel(container, 'service') !== '';

export const platformOf = (container: ContainerRecord): Platform => (isComposed(container) ? 'compose' : 'docker');

/** The platform and location of a cause that is in the field `first`. */
export const shownIn = (container: ContainerRecord, first: FieldObservation, ...more: Observation[]) => ({
  platform: platformOf(container),
  ...locatedAt(first, ...more),
});

/** It exited by itself, and `--rm` removed it. */
export const removedItself = ({ options, wasStopped }: ContainerRecord) => options.autoRemove && !wasStopped;

/** The name by which other containers usually reach it. */
export const hostNameOf = (container: ContainerRecord): string => composeLabel(container, 'service') || container.name;

export const networksOf = ({ networks }: ContainerRecord): string[] => Object.keys(networks);

export const sharedNetworks = (a: ContainerRecord, b: ContainerRecord): string[] =>
  networksOf(a).filter((name) => name !== 'none' && networksOf(b).includes(name));

/** Whether two containers can find each other by name. */
export const shareDns = (a: ContainerRecord, b: ContainerRecord): boolean =>
  sharedNetworks(a, b).some((name) => !isPredefined(name));

export const exposedPorts = ({ config }: ContainerRecord): number[] =>
  Object.keys(config.ExposedPorts ?? {}).map((port) => Number.parseInt(port, 10));

/** The values of NAME=VALUE entries, by name. */
export const variablesIn = (entries: readonly string[] | null = []): Map<string, string> =>
  new Map((entries ?? []).map((entry) => [entry.split('=')[0]!, entry.slice(entry.indexOf('=') + 1)]));

export const paths = {
  state: 'State.Status',
  health: 'State.Health.Status',
  networks: 'NetworkSettings.Networks',
  ports: 'HostConfig.PortBindings',
  variable: (name: string) => `Config.Env[${name}]`,
  mount: (target: string) => `Mounts[${target}]`,
};

export function stateField(container: ContainerRecord): FieldObservation {
  const { status, removedAt, wasStopped } = container;
  let text = stateOf(container);
  if (status.state === 'exited' && !wasStopped) text += ` (${status.exitCode})`;
  return inspected(container, paths.state, removedAt ? `${text}, removed` : text);
}

export const startField = (container: ContainerRecord): FieldObservation =>
  inspected(container, 'State.StartedAt', new Date(container.status.startedAt).toISOString());

/** Which program it runs. */
export function programFields(container: ContainerRecord): FieldObservation[] {
  const { Entrypoint, Cmd } = container.config;
  const settings = Object.entries({ Image: container.options.image, Entrypoint, Cmd });
  return settings.flatMap(([name, value]) => (value?.length ? inspected(container, `Config.${name}`, value) : []));
}

export function networksField(container: ContainerRecord): FieldObservation {
  const endpoints = Object.entries(container.networks).map(([name, { ip }]) => (ip ? `${name} (${ip})` : name));
  return inspected(container, paths.networks, endpoints.join(', ') || undefined);
}

/** As `-p` takes them; undefined if there are none. */
export const formatPorts = ({ ports = [] }: ContainerRecord['options']): string | undefined =>
  ports.map(({ host, container }) => (host ? `${host}:${container}` : container)).join(', ') || undefined;

export const portsField = (container: ContainerRecord): FieldObservation =>
  inspected(container, paths.ports, formatPorts(container.options));

export function formatMount({ type, source, anonymous, readOnly }: MountOptions): string {
  const text = type === 'volume' && (anonymous || !source) ? 'anonymous volume' : `${type} ${source ?? ''}`.trim();
  return readOnly ? `${text}, read-only` : text;
}

export const mountField = (container: ContainerRecord, mount: MountOptions): FieldObservation =>
  inspected(container, paths.mount(mount.target), formatMount(mount));

export const dockerCommand = (subcommand: string, { name }: { name: string }): string =>
  `docker ${subcommand} ${shellQuote(name)}`;
