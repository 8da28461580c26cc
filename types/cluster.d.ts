// The stable API of `drydock/cluster`, as described in docs/reference/library.md.

/// <reference lib="esnext.disposable" />

import type { Clock, Cluster, CommandResult, Faults } from './drydock.d.ts';

export type { CommandResult, ProcessFaults, ProcessStatus, RequestRule, Step, TraceEvent } from './drydock.d.ts';

/** Starts a cluster in this process. Resolves when it can run pods, and its add-ons and manifests are in place. */
export function startCluster(options: ClusterOptions & { time: 'virtual' }): Promise<TestCluster>;
export function startCluster(options?: ClusterOptions & { time?: 'real' }): Promise<ServedCluster>;
export function startCluster(options?: ClusterOptions): Promise<TestCluster>;

export interface ClusterOptions {
  /** 'real' (default) serves HTTPS. 'virtual' passes only during calls of this API, and has no socket. */
  time?: 'real' | 'virtual';
  /** Hollow nodes, which simulate containers. Default: 2. */
  nodes?: number | readonly NodeOptions[] | undefined;
  addons?: readonly string[] | undefined;
  /** Paths of files or folders, YAML text of several lines, or objects. */
  manifests?: readonly (string | URL | object)[] | undefined;
  /** As kube-controller-manager's --controllers, such as ['*', '-replicaset-controller']. Default: all. */
  controllers?: readonly string[] | undefined;
  /** Seeds generated names and the scheduler's tie-breaks, and in virtual time the whole run. */
  seed?: number | undefined;
  /** Where virtual time begins. Default: 2026-01-01T00:00:00Z. */
  startTime?: Date | number | undefined;
}

export interface NodeOptions {
  /** Default: node-1, node-2, and so on. */
  name?: string;
  labels?: Readonly<Record<string, string>>;
  /** Quantities. Default: 4 CPUs, 8Gi and 110 pods. */
  capacity?: { cpu?: string | number; memory?: string | number; pods?: string | number };
}

export interface Client {
  /** Calls the API server with a path, such as '/api/v1/pods'. Rejects only if there is no response. */
  fetch: (path: string | URL | Request, init?: RequestInit) => Promise<Response>;
  /** Runs a command line, with or without the word `kubectl`. A kubectl error resolves with a non-zero exit code. */
  kubectl: (line: string | readonly string[], options?: { stdin?: string | undefined }) => Promise<CommandResult>;
}

export interface ServedClient extends Client {
  /** The path of a kubeconfig file, which `stop` removes. */
  readonly kubeconfig: string;
}

/** As a client, it is kubernetes-admin. */
export interface TestCluster extends Client, Pick<Cluster, 'processes' | 'conductor' | 'trace'>, AsyncDisposable {
  readonly clock: TestClock;
  readonly faults: Omit<Required<Faults>, 'setRouter' | 'router'>;
  /** A client with a user name of its own. The default group, system:masters, may do everything. */
  addUser: (name: string, groups?: readonly string[]) => Client;
  /** Waits until the cluster has nothing to do but heartbeats. */
  settled: (options?: SettledOptions) => Promise<void>;
  /** Ends the cluster and discards its state. */
  stop: () => Promise<void>;
}

export interface ServedCluster extends TestCluster, ServedClient {
  /** Such as https://127.0.0.1:41237. */
  readonly url: string;
  addUser: (name: string, groups?: readonly string[]) => ServedClient;
}

export interface TestClock extends Pick<Clock, 'fastForward'> {
  /** Cluster time, in ms since the Unix epoch. */
  now: () => number;
  /** Like `setTimeout`, in cluster time. Returns a function that cancels the timer. */
  after: (milliseconds: number, callback: () => void) => () => void;
  /** Resolves when this much cluster time has passed. It does not make virtual time pass. */
  sleep: (milliseconds: number, signal?: AbortSignal) => Promise<void>;
}

export interface SettledOptions {
  /** Timers that are due later than this many ms do not count. Default: 5000. */
  horizon?: number | undefined;
  /** Rejects after this many ms. Default: 300,000. */
  timeout?: number | undefined;
}
