// The files of `drydock up` in the state directory.
//
// Invariant: only the holder of the lock (lock.ts) changes them.

import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { attempt } from '../../../base/lib/errors.ts';
import { maxDockerNodes } from '../../../cluster/config/docker-cluster.ts';
import { writePrivateFile } from '../files/private-file.ts';
import { stateDirectory } from '../files/state-directory.ts';
import type { Mirror } from '../outbound/mirrors.ts';
import type { Context } from '../site/user-kubeconfig.ts';
import { type ClusterSettings, defaultSettings } from './settings/settings.ts';

/** What the local server serves, and where it may download. Paths are absolute. */
export interface SiteSettings {
  /** Default: the page that comes with the command. */
  directory?: string;
  course?: string;
  offline: boolean;
  allow: string[];
  mirrors: Mirror[];
}

export interface ClusterState {
  id: string;
  /** The engine that has the cluster's nodes and volumes. */
  socketPath: string;
  /** Whether --docker has named it, so that it applies whichever engine the Docker CLI uses. */
  isEngineNamed?: boolean | undefined;
  /** The page's port. Browsers store the editor's files per origin. */
  port: number;
  settings?: ClusterSettings;
  site?: SiteSettings;
  /** The user's own kubeconfig, if the context is to be in it. */
  userKubeconfig?: string | undefined;
  /** Only for a cluster from format 1: the browser's sandbox that stored its objects, which is also its name. */
  sandbox?: string | undefined;
  /** How far fast-forwarding has put the cluster's date ahead, in ms. */
  clockOffset?: number | undefined;
}

/** What other commands need to know of the process that runs the cluster. */
export interface RunningUp {
  pid: number;
  /** Identifies the installation that it was started from. */
  build: string;
  isForeground: boolean;
  /** "migrating": it waits for the browser that has the objects. */
  phase: 'starting' | 'migrating' | 'ready';
  /** The page's URL with the current invitation, once the server listens. */
  link?: string;
  /** How the administrator reaches the API server, once it listens. */
  context?: Context;
  /** Whether a tab had reconnected when the nodes became Ready. */
  isShown?: boolean;
}

const format = 2;
/** The hex digits in each half of a cluster's ID. */
const halfLength = 6;
const validId = /^[\da-f]{12}$/;

/** The name of the context, and the prefix of the cluster's label on the engine. */
export const contextName = 'drydock-up';
export const clusterLabelOf = (id: string): string => `up-${id}`;

export class UpFiles {
  readonly directory: string;
  readonly cluster: string;
  /** A data directory as `drydock serve` has it: etcd's members, and the certificate authority. */
  readonly data: string;
  readonly keys: string;
  readonly kubeconfig: string;
  readonly running: string;
  /** These three are outside `directory`, so that they outlast the cluster. */
  readonly lock: string;
  readonly log: string;
  readonly dockerLog: string;
  /**
   * The first half of the ID of every cluster from this directory. It tells them from the clusters of other users of
   * the engine, even after the files are lost.
   */
  readonly owner: string;

  constructor(state = stateDirectory()) {
    this.directory = resolve(state, 'up');
    this.cluster = join(this.directory, 'cluster.json');
    this.data = join(this.directory, 'data');
    this.keys = join(this.directory, 'keys.json');
    this.kubeconfig = join(this.directory, 'kubeconfig');
    this.running = join(this.directory, 'running.json');
    this.lock = resolve(state, 'up.lock');
    this.log = resolve(state, 'up.log');
    this.dockerLog = resolve(state, 'docker.log');
    this.owner = createHash('sha256').update(this.directory).digest('hex').slice(0, halfLength);
  }

  newClusterId(): string {
    return this.owner + randomBytes(halfLength / 2).toString('hex');
  }

  /** Undefined if the file is missing or damaged. Throws if a newer release wrote it. */
  readCluster(): ClusterState | undefined {
    const { format: storedFormat, nodes, ...state } = readJson(this.cluster) ?? {};
    if (storedFormat > format)
      throw new Error(`${this.cluster} has format ${storedFormat}, from a newer release of Drydock: use that release`);
    const isValid = validId.test(state.id) && typeof state.socketPath === 'string' && Number.isInteger(state.port);
    if (!isValid) return undefined;
    // Of the settings, format 1 has only the number of nodes.
    const hasNodeCount = Number.isInteger(nodes) && nodes >= 1 && nodes <= maxDockerNodes;
    return hasNodeCount ? { ...state, settings: defaultSettings(nodes) } : state;
  }

  writeCluster(state: ClusterState): void {
    writePrivateFile(this.cluster, `${JSON.stringify({ format, ...state }, null, 2)}\n`);
  }

  /** The sandbox that still has the cluster's objects, until they are moved to `data`. */
  awaitedSandbox(state: ClusterState | undefined): string | undefined {
    return existsSync(this.data) ? undefined : state?.sandbox;
  }

  /** Meaningful only while another process holds the lock. */
  readRunning(): RunningUp | undefined {
    const running = readJson(this.running);
    return Number.isInteger(running?.pid) && running.pid > 0 ? running : undefined;
  }

  writeRunning(running: RunningUp): void {
    writePrivateFile(this.running, JSON.stringify(running));
  }
}

const readJson = (file: string) => attempt(() => JSON.parse(readFileSync(file, 'utf8')));
