// Rebuilds the Raft log at startup from the WAL and the latest snapshot.

import { RaftLog } from '../raft/log.ts';
import type { HardState } from '../raft/types.ts';
import { replay, type WalRecord } from './records.ts';

/**
 * Drops entries that the snapshot covers or conflicts with. Without a snapshot, pass index and term 0.
 * Returns undefined if entries after the snapshot are missing.
 */
export function restoreLog(
  records: Iterable<WalRecord>,
  snapshot: { index: number; term: number },
): { hardState: HardState; log: RaftLog } | undefined {
  const { hardState, entries, reset } = replay(records);
  const first = entries[0]?.index ?? snapshot.index + 1;
  if (reset.index > snapshot.index || first > snapshot.index + 1) return undefined;
  const at = snapshot.index - first;
  const entryAtSnapshot = entries[at];
  const conflicts = entryAtSnapshot !== undefined && entryAtSnapshot.term !== snapshot.term;
  const rest = conflicts ? [] : entries.slice(at + 1);
  if (hardState.commit > snapshot.index + rest.length) return undefined;
  return { hardState, log: new RaftLog(snapshot.index, snapshot.term, rest, hardState.commit) };
}
