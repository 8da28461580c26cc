// The interface between the services (KV, lease, lock, ...) and their member.

import type { Clock } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import type { AlarmMember, Member, MemberChangeResponse, ResponseHeader, StatusResponse } from '../api/types.ts';
import type { WatchHub } from '../mvcc/watch-hub.ts';
import type { Command } from './commands.ts';
import type { State } from './state.ts';

export type MemberChange =
  | { type: 'add'; peerURLs: string[]; isLearner: boolean }
  | { type: 'update'; ID: string; peerURLs: string[] }
  | { type: 'remove'; ID: string }
  | { type: 'promote'; ID: string };

export const defaultQuotaBytes = 2 * 1024 ** 3;

export interface Backend {
  readonly clock: Clock;
  readonly random: Random;
  readonly state: State;
  readonly hub: WatchHub;
  /** A response header. `revision` defaults to the current one. */
  header(revision?: number): ResponseHeader;
  /**
   * Replicates and applies a command. The response header has only the revision.
   * Rejects with the command's EtcdError, or with timeout, after which the command may still be applied.
   */
  propose(command: Command): Promise<{ header?: ResponseHeader }>;
  /** Resolves once everything committed before the call is applied locally. Rejects with an EtcdError on timeout. */
  readIndex(): Promise<void>;
  /** Renews a lease on the leader. Returns its TTL in seconds, or 0 if it does not exist. */
  leaseRenew(id: string): Promise<number>;
  /** Gets a lease's remaining TTL in seconds from the leader, or undefined if it does not exist. */
  leaseRemaining(id: string): Promise<{ remaining: number; granted: number; keys: string[] } | undefined>;
  /** This member's view of the membership. */
  members(): Member[];
  changeMember(change: MemberChange): Promise<MemberChangeResponse>;
  moveLeader(target: string): Promise<void>;
  status(): StatusResponse;
  /** Whether `bytes` more would exceed the quota. */
  overQuota(bytes: number): boolean;
  raiseAlarm(alarm: AlarmMember): Promise<void>;
  /** Streams a snapshot file. */
  snapshot(): AsyncIterable<string>;
  /** Milliseconds between watch progress notifications. */
  readonly progressNotifyInterval: number;
  /** Watch streams that are open. */
  readonly streams: Set<{ noLeader(): void }>;
}
