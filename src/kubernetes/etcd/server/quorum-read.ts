// Linearizable reads without a leader, for members whose disks are too full to hold an election.
//
// Every acknowledged entry is durable on a quorum, so the highest index that a quorum may hold bounds them all. A member
// that has applied that index is current. The commit index on disk lags, so after a restart a member must also prove
// that the entry at that index can never be overwritten.

import { allVoters, committedIndex, isQuorum } from '../raft/quorum.ts';
import { EntryKind } from '../raft/types.ts';
import type { Replica } from './replica.ts';

/** Asks for the term of the entry at `index`. The sender's `term` is adopted if it is newer, as from a Raft message. */
export type LogQuery = { index?: number; term?: number };

export type LogStatus = {
  term: number;
  lastTerm: number;
  committed: number;
  /** The last index on disk, or null if a leader's snapshot is replacing the log. */
  durable: number | null;
  /** The term of the queried entry, or 0 if the log lacks it. */
  entryTerm: number;
};

export function logStatus({ raft, durableIndex }: Replica, { index = 0, term = 0 }: LogQuery): LogStatus {
  if (term > raft.term) raft.becomeFollower(term, '');
  const { lastTerm, committed } = raft.log;
  return {
    term: raft.term,
    lastTerm,
    committed,
    durable: durableIndex ?? null,
    entryTerm: raft.log.termAt(index) ?? 0,
  };
}

/** Resolves with whether the replica has applied every write that was acknowledged before the call. */
export async function catchUp(
  replica: Replica,
  askMembers: (query: LogQuery) => Promise<Map<string, LogStatus>>,
): Promise<boolean> {
  const { raft } = replica;
  const logs = await askMembers({});
  const index = committedIndex(raft.conf, (id) => logs.get(id)?.durable ?? Infinity);
  if (index <= replica.applied) return true;
  if (index > raft.log.lastIndex) return false;
  const term = Math.max(...[...logs.values()].map((log) => log.term));
  const statuses = await askMembers({ index, term });
  if (isPermanent(replica, index, statuses)) {
    raft.log.commitTo(index);
    replica.drain();
  }
  return index <= replica.applied;
}

/** Whether every future leader will have this member's entry at `index`. */
function isPermanent({ raft }: Replica, index: number, statuses: Map<string, LogStatus>): boolean {
  const { log, conf } = raft;
  const term = log.termAt(index);
  if (term === undefined) return false;
  const has = (status?: LogStatus) => status?.entryTerm === term;
  if ([...statuses.values()].some((status) => has(status) && status.committed >= index)) return true;
  // The quorum is unknown while a change of membership is pending.
  if (log.slice(log.applied + 1, log.lastIndex).some(({ kind }) => kind === EntryKind.ConfChange)) return false;
  // A voter that lacks the entry could still win an election with a later term at the end of its log (figure 8 of the
  // Raft paper). Equal current terms rule out that such an entry is on its way from an old leader.
  const cannotOverwrite = (status?: LogStatus) =>
    status?.term === raft.term && (has(status) || status.lastTerm <= term);
  const hasOnDisk = (status?: LogStatus) => has(status) && (status?.durable ?? 0) >= index;
  return (
    allVoters(conf).every((id) => cannotOverwrite(statuses.get(id))) &&
    isQuorum(conf, (id) => hasOnDisk(statuses.get(id)))
  );
}
