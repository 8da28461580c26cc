// Defines what a trace record holds at each gate: `saw`, the state that the component observed, and `detail`, anything
// else that a panel may show. Both are small JSON values. Breakpoints, lessons and exports read their fields by name.

import type { Json } from '../env.ts';
import type { RuntimeCall } from '../intent.ts';
import type { Access } from './access.ts';
import type { CycleRecord, FailureRecord } from './scheduling.ts';

export interface Payloads {
  request: { saw?: undefined; detail: RequestDetail };
  write: { saw?: undefined; detail: WriteDetail };
  committed: { saw?: undefined; detail: CommitDetail };
  'raft send': { saw?: undefined; detail: RaftMessageDetail };
  raft: { saw?: undefined; detail?: RaftState };
  /** `count` is the number of items of a LIST. */
  'watch event': { saw: { type: string; count?: number }; detail?: undefined };
  /** The scheduler records `saw`, and a controller records `detail`. */
  dequeue: { saw?: SchedulingQueueState; detail?: WorkItem };
  /** Each controller chooses its own `saw`, such as { replicas: 2, wanted: 3 }. A user's program may pass any value. */
  reconcile: { saw?: Json; detail?: ReconcileDetail };
  schedule: { saw?: NodeCounts; detail?: CycleRecord };
  'schedule failed': { saw?: undefined; detail: FailureRecord };
  bind: { saw?: undefined; detail: { node: string } };
  'sync pod': { saw?: PodState; detail?: PodSyncDetail };
  runtime: { saw?: undefined; detail: RuntimeDetail };
  container: { saw?: undefined; detail: ContainerDetail };
  probe: { saw?: undefined; detail: { container: string; containerId: string; probe: string; verdict: string } };
  'sync proxy': { saw: ProxyInputs; detail: { bytes: number } };
  leader: { saw: { transitions: number }; detail?: undefined };
  /** Only the recorded run of an assignment has a detail. */
  process: { saw?: undefined; detail?: { fault?: boolean; read?: boolean; change?: boolean; error?: string } };
}

// API server

/** The fields follow those of an audit event. */
type RequestDetail = {
  auditID: string;
  stage: 'ResponseStarted' | 'ResponseComplete';
  verb: string;
  requestURI: string;
  user: string;
  groups: string[];
  userAgent: string;
  objectRef?: {
    resource: string;
    namespace?: string;
    name?: string;
    apiGroup?: string;
    apiVersion?: string;
    subresource?: string;
  };
  responseStatus: number;
  requestReceivedTimestamp: string;
  milliseconds: number;
  facts?: RequestFacts;
  annotations?: Record<string, string>;
};

/** `detail.facts` of the API server's `write` and `request` events: what an audit event does not say. */
export type RequestFacts = {
  method: string;
  userAgent: string;
  fieldManager?: string;
  /** The Kubectl-Session header, which the requests of one command share. */
  session?: string;
  /** The kind that the URL names. A request may write other kinds too, such as a ResourceQuota. */
  kind?: string;
  /** The resourceVersion on which the client made its write conditional, and the one that was stored. */
  precondition?: string;
  stored?: string;
  /** The resourceVersion that a GET returned. */
  returned?: string;
  /** How many objects a list returned, and the names of the first few. */
  listed?: { count: number; names: string[] };
  /** The reason from the Status of a failed request. */
  reason?: string;
  message?: string;
};

type WriteDetail = {
  user: string;
  verb: string;
  facts?: RequestFacts;
  /** A summary of an update, such as "phase=Running". */
  changes?: string[];
  /** Whether the write removes the object from etcd. */
  removes?: boolean;
};

type CommitDetail = {
  user: string;
  verb: string;
  /** The object's previous resourceVersion, unless the write created it. */
  replaced?: string;
  /** The state of each container, if the write updated a pod's status. */
  containers?: Record<string, string>;
};

// etcd

/** The message types of etcd/raft, which imports nothing. */
export type RaftMessageType =
  | `${'app' | 'heartbeat' | 'vote' | 'preVote' | 'readIndex'}${'' | 'Resp'}`
  | 'snap'
  | 'prop'
  | 'transferLeader'
  | 'timeoutNow';

export type RaftMessageSummary = {
  type: RaftMessageType;
  term: number;
  index?: number;
  logTerm?: number;
  commit?: number;
  entries?: { term: number; index: number }[];
  reject?: boolean;
  /** The last index of the snapshot that the message carries. */
  snapshot?: number;
};

type RaftMessageDetail = RaftMessageSummary & {
  from: string;
  to: string;
  fate: 'sent' | 'delayed' | 'dropped' | 'delivered';
};

export type RaftState = {
  role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  term: number;
  /** The leader's name, or '' if the member knows of none. */
  leader: string;
  commit: number;
  applied: number;
};

// Controllers and the scheduler

/** The key that a controller took from its work queue. */
type WorkItem = {
  controller: string;
  key: string;
  /** How many other keys are waiting, if any are. */
  queued?: number;
  /** How many consecutive reconciles of this key have failed, if any have. */
  failures?: number;
};

/** A user's scheduler runs as a controller, and records its scheduling cycle in `more`. */
export type ReconcileDetail = WorkItem & Access & { more?: { cycle: CycleRecord } };

/** The number of attempts for this pod, and the number of pods in each part of the queue. */
type SchedulingQueueState = {
  attempts: number;
  active: number;
  backoff: number;
  unschedulable: number;
  gated: number;
  inFlight: number;
};

export type NodeCounts = { feasible: number; rejected: number; evaluated?: number };

// Nodes

/** A pod that should run has `wanted`, `found` and `sandbox`. A terminating pod has `running` and `deleted`. */
type PodState = {
  /** The containers in the pod's spec. */
  wanted?: string[];
  /** The state of each container in the runtime. */
  found?: Record<string, string>;
  sandbox?: string;
  running?: string[];
  /** The pod's deletionTimestamp. */
  deleted?: string | null;
};

type PodSyncDetail = {
  graceSeconds?: number | null;
  /** Why the kubelet kills the pod. */
  message?: string;
  /** Why the sync failed. */
  error?: string;
};

/** The arguments of a call to the container runtime. Each call has a few of them. */
export type RuntimeArguments = {
  /** The ID of the container or sandbox. */
  id?: string;
  attempt?: number;
  image?: string;
  command?: string[];
  graceSeconds?: number;
  cpuShares?: number;
  cpuQuota?: number;
  cpuPeriod?: number;
  memoryLimitInBytes?: number;
  oomScoreAdj?: number;
};

/** A call with its arguments, or an error with the image or container that it concerns. */
type RuntimeDetail = RuntimeArguments & { call?: RuntimeCall['type']; container?: string; error?: string };

/** A container that started has `pid`. One that terminated has `exitCode` and `reason`. */
type ContainerDetail = {
  container: string;
  id: string;
  pid?: number;
  exitCode?: number;
  reason?: string;
  /** Whether the kubelet stopped it. */
  stopped?: boolean;
};

/** How many objects the rules were built from: either Services and EndpointSlices, or NetworkPolicies. */
type ProxyInputs = { services?: number; endpointSlices?: number; networkPolicies?: number };
