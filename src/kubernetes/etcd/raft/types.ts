// Raft's entries, messages, configuration and Ready batch, modelled on etcd-io/raft.

/** A member's Raft ID, or '' for none. */
export type Id = string;

/** These numbers are stored in the WAL and sent to peers. */
export const EntryKind = {
  /** A command, or a new leader's no-op entry. */
  Normal: 0,
  /** A ConfChange as JSON. */
  ConfChange: 1,
} as const;
export type EntryKind = (typeof EntryKind)[keyof typeof EntryKind];

export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly kind: EntryKind;
  readonly data: string;
}

export interface HardState {
  term: number;
  vote: Id;
  commit: number;
}

/** Cluster membership. While `votersOutgoing` is not empty it is joint, and needs a majority of both sets. */
export interface ConfState {
  voters: Id[];
  votersOutgoing: Id[];
  learners: Id[];
  /** Voters of the outgoing set that become learners when the joint configuration is left. */
  learnersNext: Id[];
  autoLeave: boolean;
}

export interface ConfChange {
  changes: { type: 'addVoter' | 'addLearner' | 'remove'; id: Id }[];
  /**
   * 'simple' changes at most one voter. 'joint' enters joint consensus, and an automatic 'leave' ends it. 'force'
   * replaces all members, and is never proposed: see --force-new-cluster.
   */
  transition: 'simple' | 'joint' | 'leave' | 'force';
  /** Application data, opaque to Raft. */
  context?: string;
}

export interface Snapshot {
  index: number;
  term: number;
  conf: ConfState;
  /** The state itself; opaque to raft. */
  data: unknown;
}

type MessageType =
  | 'app'
  | 'appResp'
  | 'heartbeat'
  | 'heartbeatResp'
  | 'snap'
  | 'vote'
  | 'voteResp'
  | 'preVote'
  | 'preVoteResp'
  | 'prop'
  | 'readIndex'
  | 'readIndexResp'
  | 'transferLeader'
  | 'timeoutNow';

export interface Message {
  type: MessageType;
  from: Id;
  to: Id;
  /** 0 for local and forwarded requests, which skip the term check. */
  term: number;
  /** The term of the preceding entry (app), last entry (vote, preVote), hint (appResp) or sender (prop). */
  logTerm?: number;
  /** The preceding index (app), last index (vote), matched or rejected index (appResp), or read index. */
  index?: number;
  entries?: Entry[];
  commit?: number;
  reject?: boolean;
  /** appResp: where the follower's log may agree. */
  hint?: number;
  /** heartbeat, readIndex: identifies a read. vote: 'transfer' during a leadership transfer. */
  context?: string;
  snapshot?: Snapshot;
  /** heartbeat, heartbeatResp: when the leader sent the heartbeat. Lease reads only. */
  sent?: number;
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

export interface ReadState {
  context: string;
  index: number;
}

/** What must be written before `afterSave` may be sent. */
export interface Unsaved {
  hardState: HardState;
  /** Replaces everything from its first index on. */
  entries: Entry[];
  snapshot: Snapshot | undefined;
  /** The state is already persisted, so `afterSave` can be sent without a write. */
  saved: boolean;
  /** Votes and acknowledgements that depend on this state. The host steps those addressed to itself. */
  afterSave: Message[];
}

export interface Ready {
  /** The messages to send at once. */
  messages: Message[];
  /** Only from ready(true), and only if there is pending work. */
  unsaved: Unsaved | undefined;
  /** The entries to apply, in order, each once. */
  committed: Entry[];
  /** Reads that may be served once `index` is applied. */
  reads: ReadState[];
}
