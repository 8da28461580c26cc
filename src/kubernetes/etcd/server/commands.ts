// Commands in the Raft log (etcd's InternalRaftRequest). All members apply them in the same order.
//
// Invariant: a command carries all its inputs (IDs, TTLs). Its result depends on no clock, randomness or local state.

import type {
  AlarmRequest,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseId,
  Member,
  PutRequest,
  TxnRequest,
} from '../api/types.ts';

export interface LeaseCheckpoint {
  ID: string;
  /** In seconds. */
  remainingTTL: number;
}

export interface Command {
  /** Identifies the waiting request. */
  id?: string;
  put?: PutRequest;
  deleteRange?: DeleteRangeRequest;
  txn?: TxnRequest;
  compaction?: CompactionRequest;
  leaseGrant?: { ID: string; TTL: number };
  leaseRevoke?: LeaseId;
  leaseCheckpoint?: { checkpoints: LeaseCheckpoint[] };
  alarm?: AlarmRequest;
  /** A member's name and client addresses, published by itself after it started. */
  memberAttributes?: Required<Pick<Member, 'ID' | 'name' | 'clientURLs'>> & { begun?: number };
  /** `name`: the process at the new URL, for a member that has not started. */
  memberUpdate?: Required<Pick<Member, 'ID' | 'peerURLs'>> & { name?: string };
}
