// The stable API of `window.drydock`, as described in docs/reference/console.md. The package ships this file, so it has
// no imports. Functions are declared as properties, whose parameters the compiler checks strictly.

declare global {
  /** Drydock's own source adds `cluster` here to reach undocumented members. */
  interface DrydockInternals {}

  var drydock: Drydock<DrydockInternals extends { cluster: infer C extends Cluster } ? C : Cluster>;
}

export interface Drydock<C extends Cluster = Cluster> {
  /** MAJOR.MINOR.PATCH. */
  readonly version: string;
  /** Resolves once the cluster and the files are available. */
  readonly ready: Promise<C>;
  /** Undefined during startup. */
  readonly cluster: C | undefined;
  readonly files: Files;
  /** Runs a command line, with or without the word `kubectl`. A kubectl error resolves with a non-zero exit code. */
  kubectl: (line: string | string[]) => Promise<CommandResult>;
  /** Runs a script. Variables, functions and the working directory persist between calls. */
  shell: (text: string) => Promise<CommandResult>;
  /** Calls the API server as kubernetes-admin. Rejects only if no API server responds. */
  fetch: (path: string, init?: RequestInit) => Promise<Response>;
}

export interface CommandResult {
  stdout: string;
  stderr: string;
  exitCode: number;
}

/** The sandbox's files. A name is absolute, or relative to the home directory. */
export interface Files {
  /** Resolves once the files are loaded. Until then, changes are queued, and `list` and `read` throw. */
  readonly ready: Promise<void>;
  list: () => string[];
  read: (name: string) => string | undefined;
  /** Creates or replaces a file, along with its folders, and opens it. */
  write: (name: string, text: string) => void;
  remove: (name: string) => void;
}

export interface Cluster {
  processes: () => readonly ProcessStatus[];
  /** A process's internal status, whose shape is not stable. */
  inspect: (process: string) => Promise<unknown>;
  readonly faults: Faults;
  /** Set in a tab that views the cluster of `drydock up`. Resolves when it shows the calls made so far. */
  sync?(): Promise<void>;
  readonly conductor: Conductor;
  readonly clock: Clock;
  readonly trace: Trace;
  /** Set if this tab can add nodes. */
  readonly nodePool?: NodePool | undefined;
  /** Set if this tab stores the cluster. */
  readonly storage?: SandboxStorage | undefined;
  /** Set in a second tab. Moves the cluster to it, after which `drydock.cluster` is a new object. */
  takeOver?: () => Promise<void>;
}

export interface ProcessStatus {
  name: string;
  role: 'etcd' | 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'node';
  /** `absent`: kubeadm has not set up its static pod, or has reset its node. */
  state: 'starting' | 'running' | 'killed' | 'failed' | 'absent';
}

export interface NodePool {
  /** Starts a node and returns its name. `memory` is a quantity from 72Mi to 1Gi. */
  add: (node?: { resources?: { memory?: string }; rack?: string }) => string;
  /** Removes the last node and resolves with its name. */
  remove: () => Promise<string>;
  /** Why the change is not possible now, or undefined if it is. */
  whyNot: (change: 'add' | 'remove') => string | undefined;
}

/** `kill`, `start`, `cut` and `heal` take the name of a process or a rack. Invalid input throws. */
export interface Faults {
  /** Cuts the power. */
  kill: (name: string) => void;
  /** Restarts with the same disk. */
  start: (name: string) => void;
  /** Partitions two processes. '*' means all others. */
  cut: (a: string, b: string) => void;
  heal: (a: string, b: string) => void;
  /** Replaces a running process's faults; `{}` clears them. */
  setTrouble: (process: string, faults: ProcessFaults) => void;
  /**
   * Replaces the faults of a user's API requests; `[]` clears them. The first matching rule applies. Resolves when the
   * rules are in effect, and rejects if one is invalid.
   */
  setRequests: (user: string, rules: readonly RequestRule[]) => Promise<void>;
  /** Replaces the faults of the router between racks; `{}` clears them. */
  setRouter: (faults: RouterFaults) => void;
  readonly router: RouterFaults;
}

export interface ProcessFaults {
  frozen?: boolean;
  /** Latency per message, in ms. */
  delay?: number;
  /** The fraction of messages lost between etcd members and between machines, from 0 to 1. */
  loss?: number;
  /** How far the process's clock is ahead, in ms. */
  skew?: number;
  diskFull?: boolean;
}

/** A fault, and the requests that it affects. */
export type RequestRule =
  /** The request fails without effect. `code` defaults to 500, and `verbs` to all. */
  | ({ fault: 'error'; code?: 401 | 403 | 404 | 410 | 429 | 500 | 503 | 504 } & RequestSelector)
  /** The request takes effect, and its connection is dropped. `verbs` defaults to all writes. */
  | ({ fault: 'lostResponse' } & RequestSelector)
  /** The write fails with 409 Conflict, without effect. `verbs` defaults to update and patch. */
  | ({ fault: 'conflict' } & RequestSelector)
  /** Open and new watches hold their events, and deliver them in order once the rule is cleared. */
  | ({ fault: 'stalledWatch' } & Pick<RequestSelector, 'resource'>);

export interface RequestSelector {
  verbs?: readonly ('get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection')[];
  /** As in RBAC, "pods" does not include "pods/status". It may have a group: "deployments.apps/scale". */
  resource?: string;
  /** The rule ends after this many requests. */
  times?: number;
}

export interface RouterFaults {
  /** Up to 16 ports. */
  blockedUdpPorts?: number[];
  /** From 576 to 1500. */
  mtu?: number;
}

export interface Conductor {
  pause: () => void;
  /** Releases the component that has waited longest. */
  step: () => void;
  resume: () => void;
  /** Pauses before a matching step. Undefined removes the breakpoint. */
  stopAt: (matches: ((event: Step) => boolean) | undefined) => void;
  readonly state: { readonly waiting: readonly { event: Step }[] };
}

export interface Clock {
  /** Advances cluster time as fast as the control plane can keep up. */
  fastForward: (milliseconds: number) => Promise<void>;
  /** How far cluster time lags real time, in ms. */
  readonly behind: number;
  /** The factor, from 1 to 10, by which time is slowed down because the computer is busy. */
  readonly slowdown: number;
}

export interface SandboxStorage {
  /** Returns a backup of this sandbox, without the learner's history, progress and results. */
  save: (options?: TransferOptions) => Promise<Blob>;
  /** Saves the state at an earlier etcd revision and cluster time, without volumes. */
  saveAt: (moment: { revision: number; time: number }) => Promise<Blob>;
  /** Opens a file as a new sandbox, which the page shows after a reload. */
  open: (file: Blob, options?: OpenOptions) => Promise<void>;
  /** Saves the sandbox from which this one was opened, if it still exists. */
  setAside: () => Promise<Blob | undefined>;
}

export interface TransferOptions {
  onProgress?: (done: number, total: number) => void;
  onWarning?: (message: string) => void;
}

export interface OpenOptions extends TransferOptions {
  /** Whether the file is the learner's own work, and any lesson progress in it is merged. Default: true. */
  progress?: boolean;
}

/** `why` and `consequences` are methods, because they take whole events, which have more fields than are declared here. */
export interface Trace {
  /** Matching events, oldest first. */
  events: (filter?: TraceFilter) => TraceEvent[];
  /** An event's causes, followed by the event. */
  why(event: TraceEvent): TraceEvent[];
  /** An event, followed by its effects. */
  consequences(event: TraceEvent): TraceEvent[];
}

export interface TraceFilter {
  gates?: readonly Gate[];
  component?: string;
  traceId?: string;
  subject?: Partial<Subject>;
  /** Only events with a greater `seq`. */
  afterSeq?: number;
}

/** What a component does at a gate. */
export interface Step {
  gate: Gate;
  /** The process, such as "kube-scheduler-1". */
  component: string;
  /** Cluster time, in ms since the Unix epoch. */
  time: number;
  subject?: Subject;
  traceId: string;
  spanId: string;
}

export interface TraceEvent extends Step {
  /** The position in the trace, from 1. */
  seq: number;
}

export interface Subject {
  kind: string;
  namespace?: string;
  name: string;
}

/** Later releases may add gates. */
export type Gate =
  | 'request'
  | 'write'
  | 'committed'
  | 'raft send'
  | 'raft'
  | 'watch event'
  | 'dequeue'
  | 'reconcile'
  | 'schedule'
  | 'schedule failed'
  | 'bind'
  | 'sync pod'
  | 'runtime'
  | 'container'
  | 'probe'
  | 'sync proxy'
  | 'leader'
  | 'process';
