// The options with which an etcd member is started.

import type { Damage } from './damage.ts';
import type { Membership } from './inspect.ts';
import type { MemberConfig } from './peers.ts';

export interface EtcdMemberConfig {
  name: string;
  /** The processes that can be members, including this one. By default they are the initial cluster. */
  members: MemberConfig[];
  /**
   * For an empty disk: etcd's --initial-cluster and --initial-cluster-state, or what is wrong with them. 'rejoin' is
   * admitted without `member add`. Without this option, a removed member that was added again discards its own data.
   */
  initialCluster?: { members: MemberConfig[]; state: 'new' | 'existing' | 'rejoin'; error?: string | undefined };
  /** Removes all other members at startup (etcd --force-new-cluster). */
  forceNewCluster?: boolean | undefined;
  /** Bytes above which writes are refused (etcd --quota-backend-bytes). Default 2 GiB. */
  quotaBytes?: number | undefined;
  /** Bytes of log after which a snapshot is written; grows with the state. Default 16 MiB. */
  snapshotBytes?: number;
  /** ms between progress notifications of watches. Default 10 minutes. */
  progressNotifyInterval?: number;
  /** Tick length in ms. The election timeout is 10 to 20 ticks. Default 100. */
  tick?: number;
  /** Ticks from one heartbeat of the leader to the next (etcd --heartbeat-interval, in ticks). Default 1. */
  heartbeatTicks?: number;
  /** Linearizable reads use ReadIndex ('safe', the default) or the leader lease. Must match on all members. */
  readMode?: 'safe' | 'lease';
  /** Leases are safe while no member's clock runs more than this many times as fast as another's. Default 1.5. */
  maxClockRatio?: number;
  /** ms between corruption checks (etcd --experimental-corrupt-check-time). Default 0: only on request. */
  corruptCheckInterval?: number;
  /** Compresses old versions (mvcc/folded.ts), trading CPU on each write for memory. */
  foldsHistory?: boolean;
  /** Compresses snapshots and takes one every minute, so that the disk is small whenever the process is killed. */
  compressesDisk?: boolean;
  /** Called when the disk turns out to be unusable, and with each change of `state`. */
  onDamage?: (damage: Damage) => void;
  /** Called with the error when a write begins to wait for space, and with undefined when it has succeeded. */
  onDiskFull?: (message: string | undefined) => void;
  onTornTail?: (message: string) => void;
  /** Called when this member applies a change of membership, and when it becomes the leader. */
  onMembership?: (membership: Membership, at: { index: number; isLeader: boolean }) => void;
}
