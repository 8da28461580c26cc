// Reads a node's containers from the engine, which holds all state that must survive a kubelet restart.
// Invariants: containers without the node's label are invisible; listing inspects a container once per state.

import {
  type ContainerStats,
  type ContainerStatus,
  type PodSandboxConfig,
  type PodSandboxStatus,
  RuntimeError,
} from '../../../kubernetes/cri/runtime.ts';
import { DockerApiError, type DockerClient } from '../client/client.ts';
import { addressLabel, configLabel, filtersFor, kindLabel, nodeLabel, sandboxLabel } from '../client/labels.ts';
import { inspectImage, repoDigestOf } from './engine-images.ts';

const startErrorExitCode = 128;

interface Listed {
  Id: string;
  State: string;
}

/** The fields used from /containers/{id}/json. */
export interface Inspected {
  Id: string;
  Created: string;
  Image: string;
  State: {
    Status: string;
    Running: boolean;
    OOMKilled: boolean;
    Pid: number;
    ExitCode: number;
    Error: string;
    StartedAt: string;
    FinishedAt: string;
  };
  /** The command line, with the image's defaults. */
  Path: string;
  Args: string[];
  Config: { Labels: Record<string, string>; Tty: boolean; User: string; WorkingDir: string };
  /** A volume has a `Name`. */
  Mounts: { Source: string; Destination: string; Name?: string }[];
  LogPath: string;
}

interface DockerStats {
  cpu_stats?: {
    cpu_usage: { total_usage: number };
    throttling_data?: { periods: number; throttled_periods: number; throttled_time: number };
  };
  memory_stats?: { usage?: number; stats?: Record<string, number> };
}

type StoredConfig = Pick<ContainerStatus, 'metadata' | 'image' | 'labels' | 'annotations'> & { podUid: string };

export class DockerContainers {
  private readonly docker: DockerClient;
  private readonly nodeName: string;
  private readonly details = new Map<string, { state: string; inspected: Inspected }>();
  private readonly imageRefs = new Map<string, string>();

  constructor(docker: DockerClient, nodeName: string) {
    this.docker = docker;
    this.nodeName = nodeName;
  }

  async list(kind: 'sandbox' | 'container'): Promise<Inspected[]> {
    const filters = filtersFor(this.nodeName, { label: [`${kindLabel}=${kind}`] });
    const listed = await this.docker.json<Listed[]>('GET', '/containers/json', { query: { all: true, filters } });
    const found = await Promise.all(listed.map((each) => this.detailsOf(each)));
    return found.filter((each) => each !== undefined);
  }

  private async detailsOf({ Id, State }: Listed): Promise<Inspected | undefined> {
    const known = this.details.get(Id);
    if (known?.state === State) return known.inspected;
    return this.find(Id);
  }

  /** Inspects one of this node's containers, bypassing the cache. */
  async find(id: string): Promise<Inspected | undefined> {
    try {
      const inspected = await this.docker.json<Inspected>('GET', `/containers/${encodeURIComponent(id)}/json`);
      if (inspected.Config.Labels?.[nodeLabel] !== this.nodeName || inspected.Id !== id) return undefined;
      this.details.set(id, { state: inspected.State.Status, inspected });
      return inspected;
    } catch (error) {
      if (!(error instanceof DockerApiError) || error.status !== 404) throw error;
      this.forget(id);
      return undefined;
    }
  }

  async get(id: string): Promise<Inspected> {
    const found = await this.find(id);
    if (found?.Config.Labels[kindLabel] !== 'container')
      throw new RuntimeError('NotFound', `an error occurred when try to find container "${id}": not found`);
    return found;
  }

  async getRunning(id: string): Promise<Inspected> {
    const found = await this.get(id);
    if (!found.State.Running)
      throw new RuntimeError('FailedPrecondition', `container "${id}" is in ${stateName(found)} state`);
    return found;
  }

  forget(id: string): void {
    this.details.delete(id);
  }

  /** Ids of a sandbox's containers. */
  async of(sandboxId: string): Promise<string[]> {
    const filters = filtersFor(this.nodeName, { label: [`${sandboxLabel}=${sandboxId}`] });
    const listed = await this.docker.json<Listed[]>('GET', '/containers/json', { query: { all: true, filters } });
    return listed.map(({ Id }) => Id);
  }

  async status(container: Inspected): Promise<ContainerStatus> {
    const { Id, State, Config, Created } = container;
    const { podUid: _, ...stored } = JSON.parse(Config.Labels[configLabel] ?? '{}') as StoredConfig;
    const failed = State.Status === 'created' && State.Error !== '';
    const state = failed ? 'exited' : (states[State.Status] ?? 'unknown');
    const ended = state === 'exited';
    const createdAt = Date.parse(Created);
    const startedAt = failed ? createdAt : timeOf(State.StartedAt);
    return {
      id: Id,
      podSandboxId: Config.Labels[sandboxLabel] ?? '',
      ...stored,
      state,
      createdAt,
      startedAt,
      // The engine records the start asynchronously, possibly after the exit.
      finishedAt: ended ? Math.max(startedAt, timeOf(State.FinishedAt)) : 0,
      ...(failed ? { exitCode: startErrorExitCode, reason: 'StartError', message: State.Error } : exitOf(State)),
      imageRef: await this.imageRef(container.Image, stored.image),
      pid: State.Running ? State.Pid : 0,
    };
  }

  /** Undefined if the container has exited in the meantime. */
  async stats({ Id, Config, LogPath }: Inspected): Promise<ContainerStats | undefined> {
    const query = { stream: false, 'one-shot': true };
    const { cpu_stats: cpu, memory_stats: memory } = await this.docker
      .json<DockerStats>('GET', `/containers/${Id}/stats`, { query })
      .catch(() => ({}) as DockerStats);
    if (!cpu || memory?.usage === undefined) return undefined;
    // The field names of cgroup v1 and v2.
    const memoryStat = (v1: string, v2: string) => memory.stats?.[v1] ?? memory.stats?.[v2] ?? 0;
    const inactiveFileBytes = memoryStat('total_inactive_file', 'inactive_file');
    const cfs = cpu.throttling_data;
    return {
      containerId: Id,
      podUid: podUidOf(Config.Labels),
      cpuUsageNanos: cpu.cpu_usage.total_usage,
      memoryWorkingSetBytes: Math.max(0, memory.usage - inactiveFileBytes),
      // The log, and the file that it is rotated to.
      directories: [LogPath, `${LogPath}.1`],
      memory: {
        usageBytes: memory.usage,
        rssBytes: memoryStat('total_rss', 'anon'),
        cacheBytes: memoryStat('total_cache', 'file'),
      },
      throttling: cfs && {
        periods: cfs.periods,
        throttledPeriods: cfs.throttled_periods,
        throttledNanos: cfs.throttled_time,
      },
    };
  }

  /** "nginx@sha256:..." if the image has a digest in the repository that the pod names, else its id. */
  private async imageRef(id: string, name: string): Promise<string> {
    const key = `${name} ${id}`;
    let reference = this.imageRefs.get(key);
    if (reference === undefined) {
      const image = await inspectImage(this.docker, id).catch(() => undefined);
      reference = (image && repoDigestOf(image, name)) ?? id;
      this.imageRefs.set(key, reference);
    }
    return reference;
  }
}

const states: Readonly<Record<string, ContainerStatus['state']>> = {
  created: 'created',
  running: 'running',
  paused: 'running',
  restarting: 'running',
  removing: 'exited',
  exited: 'exited',
  dead: 'exited',
};

const stateName = ({ State }: Inspected) => `CONTAINER_${(states[State.Status] ?? 'unknown').toUpperCase()}`;

/** The engine reports an unset time as year 1. */
const timeOf = (text: string) => Math.max(0, Date.parse(text) || 0);

function exitOf({
  Status,
  OOMKilled,
  ExitCode: exitCode,
}: Inspected['State']): Pick<ContainerStatus, 'exitCode' | 'reason' | 'message'> {
  if (states[Status] !== 'exited') return { exitCode: 0, reason: '', message: '' };
  if (exitCode === 0) return { exitCode, reason: 'Completed', message: '' };
  return { exitCode, reason: OOMKilled ? 'OOMKilled' : 'Error', message: '' };
}

export const sandboxConfigOf = ({ Config }: Inspected): PodSandboxConfig =>
  JSON.parse(Config.Labels[configLabel] ?? '{}') as PodSandboxConfig;

export const podUidOf = (labels: Readonly<Record<string, string>>): string => {
  const stored = JSON.parse(labels[configLabel] ?? '{}') as Partial<StoredConfig> & Partial<PodSandboxConfig>;
  return stored.podUid ?? stored.metadata?.uid ?? '';
};

export function sandboxStatus(sandbox: Inspected): PodSandboxStatus {
  const { metadata, labels, annotations } = sandboxConfigOf(sandbox);
  const ip = sandbox.State.Running ? sandbox.Config.Labels[addressLabel] : undefined;
  return {
    id: sandbox.Id,
    metadata,
    state: sandbox.State.Running ? 'ready' : 'notready',
    createdAt: Date.parse(sandbox.Created),
    ip: ip ?? '',
    labels,
    annotations,
  };
}
