// Validates the options of a new container, and turns them into its name and its Docker and CRI configurations.

import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { capabilityName, isCapability, withoutCapabilities } from '../../kubernetes/cri/capabilities.ts';
import { plainContainer, plainSandbox } from '../../kubernetes/cri/plain-config.ts';
import type { ContainerConfig, PodSandboxConfig } from '../../kubernetes/cri/runtime.ts';
import { environmentOf, formatEnvironment } from '../image-builder/metadata.ts';
import type { DockerConfig, OciImage } from '../image-store/oci-image.ts';
import { signalNumber } from '../v86/containers/signal-handlers.ts';
import { type ContainerOptions, type ContainerRecord, hasRestartPolicy, isTerminalMount, shortId } from './api.ts';
import { validateHostNames } from './hosts-file.ts';
import { dns } from './network.ts';
import { containerResources, maxProcesses, validateResources } from './resources.ts';

export const sigkill = 9;
const sigterm = 15;

const validName = /^[a-zA-Z0-9][\w.-]{0,127}$/;

/** The kernel does not learn of the editor's changes to a bind mount, so the common file watchers are told to poll. */
export const pollingEnvironment = ['CHOKIDAR_USEPOLLING=1', 'CHOKIDAR_INTERVAL=1000', 'WATCHFILES_FORCE_POLLING=1'];
const adjectives = 'brave calm eager gentle happy keen lucid modest quirky serene'.split(' ');
const surnames = 'babbage curie dijkstra hamilton hopper knuth lamport liskov noether ritchie'.split(' ');

/** Checks the wanted name, or else generates a free one. */
export function chooseName(wanted: string | undefined, others: ContainerRecord[], { random }: Env): string {
  const ownerOf = (name: string) => others.find((record) => record.name === name);
  if (wanted) {
    const owner = ownerOf(wanted);
    if (owner) {
      throw new Error(
        `Conflict. The container name "/${wanted}" is already in use by container "${owner.status.id}". You have to remove (or rename) that container to be able to reuse that name.`,
      );
    }
    if (validName.test(wanted)) return wanted;
    throw new Error(`Invalid container name (${wanted}), only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed`);
  }

  const pick = (words: string[]) => words[Number.parseInt(randomHex(random, 4), 16) % words.length];
  while (true) {
    const name = `${pick(adjectives)}_${pick(surnames)}`;
    if (!ownerOf(name)) return name;
  }
}

export function parseSignal(signal: string): number {
  const number = signalNumber(signal);
  // `signalNumber` falls back to SIGTERM for a name that it does not know.
  const isUnknown = number === sigterm && !/^((SIG)?TERM|15)$/i.test(signal);
  if (isUnknown) throw new Error(`invalid signal: ${signal}`);
  return number;
}

/** A health check field that is zero or empty takes the image's value. */
const isSet = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value));

/** Applies a container's options to its image's configuration. */
export function effectiveConfig(image: DockerConfig, options: ContainerOptions): DockerConfig {
  const { entrypoint, args = [], expose = [] } = options;
  const config = { ...image };
  if (entrypoint) config.Entrypoint = entrypoint;
  if (entrypoint || args.length > 0) config.Cmd = args;

  const polling = options.mounts?.some(isTerminalMount) ? pollingEnvironment : [];
  const variables = [...polling, ...(image.Env ?? []), ...options.env];
  config.Env = formatEnvironment(environmentOf({ Env: variables }));
  config.User = options.user || image.User || '';
  config.WorkingDir = options.workdir || image.WorkingDir || '';
  if (options.stopSignal) config.StopSignal = options.stopSignal;

  const overrides = Object.entries(options.healthcheck ?? {}).filter(([, value]) => isSet(value));
  if (overrides.length > 0) config.Healthcheck = { ...image.Healthcheck, ...Object.fromEntries(overrides) };

  const exposed = Object.fromEntries(expose.map((port) => [port, {}]));
  config.ExposedPorts = { ...image.ExposedPorts, ...exposed };
  config.Labels = { ...image.Labels, ...options.labels };
  return config;
}

function validateCapabilities(field: string, capabilities: string[] = []): void {
  const unknown = capabilities.find((name) => !isCapability(name));
  if (unknown === undefined) return;
  throw new Error(`invalid ${field}: unknown capability: ${JSON.stringify(`CAP_${capabilityName(unknown)}`)}`);
}

export function validateContainer(image: OciImage, config: DockerConfig, options: ContainerOptions): void {
  const program = config.Entrypoint?.[0] ?? config.Cmd?.[0];
  if (!program) throw new Error('no command specified');
  if (image.layers.length === 0) throw new Error(`exec: "${program}": no such file or directory`);
  if (options.stopSignal) parseSignal(options.stopSignal);
  validateHostNames(options);
  validateResources(options);
  validateCapabilities('CapAdd', options.capAdd);
  validateCapabilities('CapDrop', options.capDrop);
  if (options.autoRemove && hasRestartPolicy(options)) {
    throw new Error('conflicting options: cannot specify both --restart and --rm');
  }
}

export function sandboxConfig(
  name: string,
  uid: string,
  options: ContainerOptions,
  hostNetwork: boolean,
): PodSandboxConfig {
  return plainSandbox(name, uid, {
    metadata: { name, namespace: 'moby', uid, attempt: 0 },
    hostname: options.hostname || shortId(uid),
    dns,
    hostNetwork,
    cgroupParent: `/docker-${uid}`,
    resources: { pids: maxProcesses(options) },
  });
}

/** `config` is the effective one, whose variables override those of the links. The caller adds the mounts. */
export function containerConfig(
  imageId: string,
  options: ContainerOptions,
  config: DockerConfig,
  linkVariables: [string, string][],
): ContainerConfig {
  const own = environmentOf(config);
  const container = plainContainer(imageId, [], {
    envs: linkVariables.filter(([key]) => !own.has(key)).map(([key, value]) => ({ key, value })),
    stdin: options.stdin ?? false,
    tty: options.tty ?? false,
    init: options.init ?? false,
    mounts: [],
    resources: containerResources(options),
  });
  const { capAdd = [], capDrop = [] } = options;
  container.securityContext.readonlyRootfs = options.readOnly ?? false;
  container.securityContext.noNewPrivs = options.noNewPrivileges ?? false;
  container.securityContext.addCapabilities = capAdd;
  // Unlike in the CRI, adding overrides dropping, except that a dropped name overrides the addition of "ALL".
  const overriding = capAdd.map(capabilityName).includes('ALL') ? ['ALL'] : capAdd;
  container.securityContext.dropCapabilities = withoutCapabilities(capDrop, overriding);
  return container;
}
