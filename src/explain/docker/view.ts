// The ContainerView of a container outside Kubernetes, through which it gets the checks of a pod's containers.

import { cleanPath, joinPath } from '../../base/files/path.ts';
import type { Container } from '../../kubernetes/api/generated/types.ts';
import { notableLines, type SourceLine } from '../../kubernetes/cri/inspection.ts';
import { type ContainerRecord, isTerminalMount } from '../../nodes/dockerd/api.ts';
import type { ContainerView, Mount, Setting, Variable } from '../diagnose/containers/view.ts';
import { code } from '../explanation.ts';
import type { FieldObservation, LogLine } from '../observation.ts';
import { causesOf } from '../rules/rule.ts';
import { dialFault, peersOf, recentDialFault } from './connections.ts';
import { containerFor, lookupFault } from './names.ts';
import type { DockerReader } from './reader.ts';
import {
  containerKey,
  dockerCommand,
  inspected,
  isComposed,
  mountField,
  paths,
  platformOf,
  variablesIn,
} from './records.ts';

/** The log's clock is the guest's, and a container's start time is the cluster's. */
const clockSkewMs = 2000;
const mebibyte = 2 ** 20;
const maxSources = 40;
const sourceFile = /\.(?:py|[cm]?js|env)$/;
const notProgram = /(?:^|\/)(?:node_modules|site-packages|tests?|public|static)\//;

const memoryLimitOf = ({ options: { memory } }: ContainerRecord) =>
  memory ? `${Math.round(memory / mebibyte)}Mi` : undefined;

function specOf(container: ContainerRecord): Container {
  const { name, options, user } = container;
  const { image, entrypoint, args = [], workdir, stdin = false, readOnly = false, capAdd = [], capDrop = [] } = options;
  const memory = memoryLimitOf(container);
  return {
    name,
    image,
    stdin,
    ...(entrypoint && { command: entrypoint }),
    ...(args.length > 0 && { args }),
    ...(workdir && { workingDir: workdir }),
    ...(memory && { resources: { limits: { memory } } }),
    securityContext: {
      ...(options.user && { runAsUser: user.uid }),
      readOnlyRootFilesystem: readOnly,
      capabilities: { add: capAdd, drop: capDrop },
    },
  };
}

function settingOf(container: ContainerRecord, setting: Setting): FieldObservation {
  const { options, config } = container;
  const fields: Record<Setting, [path: string, value: unknown]> = {
    image: ['Config.Image', options.image],
    command: ['Config.Entrypoint', config.Entrypoint],
    args: ['Config.Cmd', config.Cmd],
    workingDir: ['Config.WorkingDir', config.WorkingDir],
    memoryLimit: ['HostConfig.Memory', options.memory],
    user: ['Config.User', config.User],
    readOnlyRoot: ['HostConfig.ReadonlyRootfs', options.readOnly],
  };
  const [path, value] = fields[setting];
  return inspected(container, path, value || undefined);
}

function variablesOf(container: ContainerRecord): Variable[] {
  const own = variablesIn(container.options.env);
  const ownOrigin = isComposed(container) ? "the service's `environment` or `env_file`" : '`-e` or `--env-file`';
  return [...variablesIn(container.config.Env)].map(([name, value]) => ({
    name,
    value,
    from: own.has(name) ? 'env' : 'image',
    origin: own.has(name) ? ownOrigin : "the image's ENV",
    field: inspected(container, paths.variable(name), value),
  }));
}

function mountsOf(reader: DockerReader, container: ContainerRecord): Promise<Mount[]> {
  const mounts = (container.options.mounts ?? []).map(async (mount): Promise<Mount> => {
    const { type, source = '', target, anonymous, readOnly = false } = mount;
    const sources = {
      bind: `the bind mount of ${source}`,
      volume: anonymous ? 'the anonymous volume' : `the volume ${code(source)}`,
      tmpfs: 'the tmpfs',
    };
    return {
      mountPath: cleanPath(target),
      type: type === 'bind' ? 'bind' : 'volume',
      source: sources[type],
      readOnly,
      files: await reader.mountFiles(mount),
      field: mountField(container, mount),
    };
  });
  return Promise.all(mounts);
}

async function mountedSource(reader: DockerReader, { options }: ContainerRecord): Promise<SourceLine[]> {
  const lines: SourceLine[] = [];
  for (const mount of (options.mounts ?? []).filter(isTerminalMount)) {
    // The source is a file unless it can be listed.
    const files = (await reader.mountFiles(mount)) ?? [''];
    for (const file of files.filter((each) => !notProgram.test(each)).slice(0, maxSources)) {
      const path = joinPath(mount.target, file);
      const text = sourceFile.test(path) && (await reader.readFile(joinPath(mount.source ?? '', file)));
      if (text) lines.push(...notableLines(path, text));
    }
  }
  return lines;
}

/** A container has one log for all its runs. */
async function logOf(
  reader: DockerReader,
  container: ContainerRecord,
  previous = false,
): Promise<LogLine[] | undefined> {
  const { status, previousExit } = container;
  const run = (previous && previousExit) || status;
  const until = run === status ? Infinity : run.finishedAt + clockSkewMs;
  const log = await reader.log(container);
  return log?.filter(({ time = run.startedAt }) => time >= run.startedAt - clockSkewMs && time <= until);
}

export function dockerContainer(reader: DockerReader, container: ContainerRecord): ContainerView {
  async function peersAt(address: string | undefined): Promise<ContainerRecord[]> {
    if (!address) return peersOf(reader, container);
    const peer = containerFor(reader, container, address);
    return peer ? [peer] : [];
  }

  return {
    platform: platformOf(container),
    rules: reader.rules,
    key: containerKey(container),
    spec: specOf(container),
    field: (setting) => settingOf(container, setting),
    log: (previous) => logOf(reader, container, previous),
    inspect: () => reader.inspect(container),
    imageFiles: () => reader.imageFiles(container),
    mountedSource: () => mountedSource(reader, container),
    variables: async () => variablesOf(container),
    mounts: () => mountsOf(reader, container),
    network: {
      lookupFault: async (host) => lookupFault(reader, container, host),
      dialFault: (destination) => dialFault(reader, container, destination),
      recentDialFault: () => recentDialFault(reader, container),
      peers: async (address) => (await peersAt(address)).map((peer) => dockerContainer(reader, peer)),
    },
    explainError: (error) => causesOf(reader, 'dockerError', { ...error, container }),
    logsCommand: () => dockerCommand('logs', container),
  };
}
