// etcd's corruption check: compares members' hashes, and raises CORRUPT for those that differ from the most common.
//
// Invariant: only hashes with the same revision and compact revision are compared. Unresponsive members are skipped.

import { every } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { EtcdError } from '../client/types.ts';
import type { EtcdMember } from './member.ts';

interface MemberHash {
  id: string;
  hash: number;
  compactRevision: number;
}

/** The timeout in ms, long enough to hash the whole database. */
const timeoutMs = 10_000;

/** Compares all members at this one's revision. Raises alarms, then resolves with the IDs that differ. */
export async function checkCorruption(member: EtcdMember): Promise<string[]> {
  await member.backend.readIndex();
  const { state, config } = member;
  const own = state.hash();
  const { revision } = own;
  const calls = member.backend
    .members()
    .filter(({ name }) => name !== config.name)
    .map(async ({ name = '' }): Promise<MemberHash | undefined> => {
      try {
        return (await member.peers.call(name, 'hash', { revision }, timeoutMs)) as unknown as MemberHash;
      } catch (error) {
        if (error instanceof EtcdError) return undefined;
        throw error;
      }
    });
  const hashes: MemberHash[] = [{ id: member.backend.header().memberId ?? '0', ...own }];
  for (const response of await Promise.all(calls))
    if (response && response.compactRevision === own.compactRevision) hashes.push(response);
  const votes = new Map<number, number>();
  for (const { hash } of hashes) votes.set(hash, (votes.get(hash) ?? 0) + 1);
  const ranking = [...votes].map(([hash, count]) => ({ hash, count }));
  // This member's hash wins a tie.
  ranking.sort((a, b) => b.count - a.count || (a.hash === own.hash ? -1 : 1));
  const majorityHash = ranking[0]?.hash;
  const corrupt = hashes.filter(({ hash }) => hash !== majorityHash).map(({ id }) => id);
  for (const memberID of corrupt) await member.backend.raiseAlarm({ memberID, alarm: 'CORRUPT' });
  return corrupt;
}

/** Checks periodically while this member is leader. Returns a cancel function. */
export function checkRegularly(member: EtcdMember, interval: number): () => void {
  return every(heartbeatClock(member.clock), interval, () => {
    // Without a quorum it fails, and the next interval tries again.
    if (member.replica?.raft.role === 'leader') checkCorruption(member).catch(() => {});
  });
}
