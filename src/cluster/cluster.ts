// The interface to a running cluster, used by the UI, lessons and tests. assembly/assemble.ts implements
// it for a cluster that runs its own processes, and link/linked-cluster.ts for one in another tab or process.

import type { Json } from '../base/env/env.ts';
import type { ProcessFaults } from '../base/env/process-faults.ts';
import type { DateSource } from '../base/lib/async/date-steps.ts';
import type { ConductorControls } from '../base/trace/conductor.ts';
import type { TraceLog } from '../base/trace/log.ts';
import type { RequestRule } from '../kubernetes/apiserver/faults/rule-policy.ts';
import type { Damage } from '../kubernetes/etcd/server/damage.ts';
import type { Membership } from '../kubernetes/etcd/server/inspect.ts';
import type { RaftRequest, RaftStatus } from '../kubernetes/etcd/server/raft-debugger.ts';
import type { RecoveryPlan } from '../kubernetes/etcd/server/recovery.ts';
import type { RouterFaults } from '../nodes/network/underlay.ts';
import type { BridgeWelcome } from './config/bridge-protocol.ts';
import type { ClusterConfig, MachineKind, ProcessRole } from './config/config.ts';
import type { NodeResources } from './config/node-resources.ts';

export type { EntrySummary } from '../kubernetes/etcd/server/entry-summary.ts';
export type { HeldMessage, RaftRequest, RaftStatus } from '../kubernetes/etcd/server/raft-debugger.ts';

export interface ProcessStatus {
  name: string;
  role: ProcessRole;
  /** `absent`: kubeadm has not set up its static pod, or has reset its node. That is no outage. */
  state: 'starting' | 'running' | 'killed' | 'failed' | 'absent';
  /** For a node: the kind of machine. */
  runtime?: MachineKind;
  /** The failure reason, start-up progress ("Starting Linux"), or why an external etcd is unreachable. */
  message?: string;
  /** Set for an etcd member that found its disk damaged at this start. */
  damage?: Damage;
  /** On every built-in etcd process, once a member has reported it. */
  membership?: Membership;
}

/** A recovery of etcd that waits for the user's decision. The members are stopped meanwhile. */
export interface EtcdRecovery extends RecoveryPlan {
  /** Sets the members' data aside and rebuilds them. The page must then be reloaded. */
  apply(): Promise<void>;
  /** Starts the members again. */
  cancel(): void;
}

/** Reads and controls cluster time. */
export interface ClusterClock extends DateSource {
  /** 1 is real time. */
  readonly rate: number;
  readonly paused: boolean;
  /** How far the date lags the real one, in ms. Only the lag from a pause or a slow rate persists. */
  readonly behind: number;
  /** The factor by which time is slowed down because the computer cannot keep up: 1 if it can. Not part of `rate`. */
  readonly slowdown: number;
  /** The cluster time at which it was last slowed down, if ever. */
  readonly slowedAt?: number | undefined;
  setRate(rate: number): void;
  /**
   * Runs `milliseconds` of cluster time as fast as the control plane keeps up, then returns to the rate before.
   * Resolves when done.
   */
  fastForward(milliseconds: number): Promise<void>;
  /** Calls back when rate, pause or slowdown change, or the date steps. */
  subscribe(callback: () => void): () => void;
}

export interface KubectlResult {
  stdout: string;
  stderr: string;
  exitCode: number;
}

/** Two ends of a link that is cut; '*' for every peer. `{ a: RACK, b: '*' }` cuts a rack off. */
export interface Cut {
  a: string;
  b: string;
}

/** An unknown process, fault or field throws. */
export interface Faults {
  /** Ends a process at once, as a power cut would. A rack's name stands for all its nodes. */
  kill(process: string): void;
  /** Starts a killed process, or a rack's nodes, again on the same disk. */
  start(process: string): void;
  /** Cuts the network between two processes, both ways. `cut(RACK, '*')` cuts a rack's uplink. */
  cut(a: string, b: string): void;
  heal(a: string, b: string): void;
  readonly cuts: readonly Cut[];
  /** Replaces a process's injected faults; `{}` clears them. */
  setTrouble(process: string, processFaults: ProcessFaults): void;
  /** The injected faults, by process. Missing if the processes run elsewhere. */
  readonly troubles?: ReadonlyMap<string, ProcessFaults>;
  /** Replaces the faults of a user's API requests; `[]` clears them. Resolves when they are in effect. */
  setRequests(user: string, rules: readonly RequestRule[]): Promise<void>;
  /** The faults of API requests that are in effect. */
  readonly requests?: readonly { user: string; rule: RequestRule }[];
  /**
   * When a fault last began or ended, in cluster ms. The keys are "PROCESS state", "PROCESS frozen" and so on for each
   * process fault, "A cut B", "END healed", "router FIELD" and "USER requests".
   */
  readonly changedAt?: Readonly<Record<string, number>>;
  /**
   * Replaces the faults of the router between racks; `{}` clears them. Throws if they are invalid or there is no
   * router.
   */
  setRouter(faults: RouterFaults): void;
  readonly router: RouterFaults;
}

/** A terminal session: bytes in, bytes out. */
export interface TerminalSession {
  stdin: WritableStream<Uint8Array>;
  /** Standard output. With a tty, it includes standard error. */
  stdout: ReadableStream<Uint8Array>;
  resize(columns: number, rows: number): void;
  close(): void;
  exited: Promise<number>;
}

/** Confirms using the objects found in an etcd, which this sandbox abandoned or which belong to another. */
export type ConfirmExistingData = (whose: 'left behind' | 'another') => boolean;

export interface TransferOptions {
  /** Uncompressed bytes of volumes and images. */
  onProgress?(done: number, total: number): void;
  /** Called with a message for each item that the file may lack. */
  onWarning?(message: string): void;
  /** Aborting stops the transfer at its next step, and leaves no new sandbox. */
  signal?: AbortSignal;
}

export interface OpenOptions extends TransferOptions {
  /** Whether to merge the file's lesson progress into the learner's. Default: true. */
  progress?: boolean;
}

/** The sandbox's storage in this browser, and its export to and import from a file. */
export interface ClusterStorage {
  /** Objects, files, progress, volumes and imported images, to be opened in any browser. */
  save(options?: TransferOptions): Promise<Blob>;
  /** Objects as they were at an earlier moment, without volumes. Rejects when etcd has compacted that revision. */
  saveAt(moment: { revision: number; time: number }): Promise<Blob>;
  /**
   * Creates a sandbox from a file. The page shows it after a reload. No other sandbox changes, even on failure.
   */
  open(file: Blob, options?: OpenOptions): Promise<void>;
  /** A file of the sandbox from which this one was opened, if that still exists. Opening it returns there. */
  setAside(): Promise<Blob | undefined>;
  /**
   * Migrates the objects to the etcd at `endpoints` through the local server, or back to this browser if omitted. The
   * page must then be reloaded. On failure, rejects and changes nothing. If that etcd already has objects, `takeUp`
   * decides whether to use them instead.
   */
  move(endpoints?: readonly string[], takeUp?: ConfirmExistingData): Promise<void>;
  /** Abandons an unreachable external etcd. After a reload, the objects are as they were before the migration. */
  forsake(): Promise<void>;
}

/** A file of the user's own code, run as a process of the cluster. */
export interface UserProgram {
  /** The file name. */
  name: string;
  /** 'hung': unresponsive for several seconds. */
  state: 'starting' | 'running' | 'hung' | 'stopped' | 'failed';
  /** Why it failed. */
  message?: string;
  /** Its last log lines. */
  lines: readonly string[];
  /** The text that it runs. */
  source: string;
}

export interface UserPrograms {
  all(): readonly UserProgram[];
  subscribe(callback: () => void): () => void;
  /** Starts or restarts a file. `source`: TypeScript that imports only from 'drydock'. */
  run(name: string, source: string): void;
  stop(name: string): void;
  /** A request to a program that serves, such as a scheduler extender. Rejects if the program does not respond. */
  fetch(url: string, init?: RequestInit): Promise<Response>;
}

/** An API client outside the browser. */
export interface BridgeClient {
  /** "kubectl v1.34.1" */
  program: string;
  requests: number;
  /** The time of its last request, in wall-clock ms since the epoch. */
  last: number;
}

/** Gives the user's own kubectl access through the local server. */
export interface ClusterBridge {
  readonly open: boolean;
  /** The sandbox that the user's kubectl context is bound to, as of the last connection. */
  readonly context: BridgeWelcome['context'];
  /** Binds that context to this sandbox. Only at the user's request. */
  takeContext(): void;
  /** Clients seen in the last few minutes. */
  readonly visitors: readonly BridgeClient[];
  subscribe(callback: () => void): () => void;
  /** Disconnects until this browser is invited again. */
  cut(): void;
  /** Sockets of the Docker Engines that can still be added as nodes. */
  readonly engines: readonly string[];
  /** Adds an engine as a node. Persists across reloads. Throws in a cluster with racks. */
  addEngine(socket: string): void;
  /** The node that was added last, if it is a Docker host. */
  readonly removable?: string | undefined;
  /** Removes that node and cleans up its host. Rejects if the host is unreachable, unless `anyway` is set. */
  removeEngine(anyway?: boolean): Promise<void>;
}

/** The page's connection to the cluster of `drydock up`. */
export interface DockerClusterLink extends Pick<ClusterBridge, 'visitors' | 'subscribe'> {
  /**
   * "stopped": its process is not running. "superseded": that runs a newer cluster. "unauthorized": this browser needs
   * an invitation. The others concern a cluster of 0.7, whose objects are still in a browser: "moving" and "move failed"
   * in that browser, and "unmoved" in any other.
   */
  readonly state:
    | 'connecting'
    | 'connected'
    | 'stopped'
    | 'superseded'
    | 'unauthorized'
    | 'moving'
    | 'move failed'
    | 'unmoved';
}

/** Adds and removes nodes. Changes persist across reloads. */
export interface NodePool {
  /** The error that `add` or `remove` would throw now, if any. */
  whyNot(change: 'add' | 'remove', rack?: string): string | undefined;
  /**
   * Starts a node and returns its name. Throws for invalid resources, naming the field. `rack` defaults to the emptiest
   * one.
   */
  add(node?: { resources?: NodeResources; rack?: string }): string;
  /** Stops the last node, deletes its Node and resolves with its name. If deletion fails, restarts it and rejects. */
  remove(): Promise<string>;
}

/** A remote cluster, as described by the local server's kubeconfig. */
export interface RemoteClusterInfo {
  context: string;
  cluster: string;
  user: string;
  namespace?: string;
  /** The API server's URL. */
  server: string;
}

export interface Cluster {
  readonly config: ClusterConfig;
  /** Set if this is a view of a remote cluster. */
  readonly real?: RemoteClusterInfo;
  /** Set for a read-only view of a remote cluster or of one in another tab. */
  readonly readOnly?: boolean;
  /** The API server, as kubernetes-admin: fetch('/api/v1/pods'). */
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /**
   * One etcd member's v3 JSON API, whatever the partitions: fetchEtcd('etcd-1', '/v3/kv/range', ...). etcd-api.ts has
   * typed calls. Missing for a remote cluster and for one in another tab.
   */
  fetchEtcd?(member: string, path: string, init?: RequestInit): Promise<Response>;
  /** A node's console. node-client.ts has typed calls. Missing where `fetchEtcd` is. */
  fetchNode?(node: string, path: string, init?: RequestInit): Promise<Response>;

  processes(): readonly ProcessStatus[];
  onProcesses(callback: (processes: readonly ProcessStatus[]) => void): () => void;
  /** A process's internal state (for etcd: role, term, leader, indexes, peers), if it reports any. */
  inspect(process: string): Promise<Json | undefined>;
  /**
   * The cluster ms until each of the processes' timers that is not a heartbeat. Missing where `fetchEtcd` is. May not
   * settle if a process is killed meanwhile.
   */
  pendingWork?(): Promise<number[]>;
  /**
   * Reads and steps a built-in etcd member's Raft state, whatever its faults. A cluster in another tab only reads.
   * Does not settle if the member is killed meanwhile.
   */
  debugRaft?(member: string, request: RaftRequest): Promise<RaftStatus | undefined>;

  readonly trace: TraceLog;
  readonly conductor: ConductorControls;
  readonly clock: ClusterClock;
  readonly faults: Faults;
  /** Set if `processes()`, `faults` and `clock` lag behind calls. Resolves when they show the calls made so far. */
  sync?(): Promise<void>;

  /** A shell on a Linux node itself. Rejects on hollow nodes. */
  nodeShell(node: string, size: { columns: number; rows: number }): Promise<TerminalSession>;

  /** Set if the cluster is persistent. */
  readonly storage?: ClusterStorage | undefined;
  readonly nodePool?: NodePool | undefined;
  /** Set if this is a view of the cluster that `drydock up` runs. It has no `bridge`. */
  readonly dockerLink?: DockerClusterLink | undefined;
  /** Set if the user's own controllers and schedulers can run. */
  readonly programs?: UserPrograms | undefined;
  /** Set if the page's server provides the kubectl bridge. */
  readonly bridge?: ClusterBridge | undefined;
  /** Moves a cluster that runs in another tab to this one. */
  takeOver?(): Promise<void>;
  /** Stops the etcd members and works out what can be recovered from their disks. */
  planRecovery?(): Promise<EtcdRecovery>;
  /**
   * For a kubeadm-style cluster: powers on the control-plane nodes, clears their faults, rewrites their manifests,
   * certificates and kubelet files, and restarts the components on etcd's last working data. Changed files are kept in
   * /etc/kubernetes/backup. Resolves when the components run.
   */
  restoreControlPlane?(): Promise<void>;

  /** Stops everything. Disks stay. */
  stop(): Promise<void>;
  /** Stops everything and deletes all state. */
  destroy(): Promise<void>;
}
