// etcd's corruption check: compares members' hashes, and raises CORRUPT for those that differ from the most common.
//
// Invariant: only hashes with the same revision and compact revision are compared. Unresponsive members are skipped.

import { every } from '../../env/clock.ts';
import { EtcdError } from '../client/types.ts';
import type { EtcdMember } from './member.ts';

interface Answer {
  id: string;
  hash: number;
  compactRevision: number;
}

/** The timeout in ms, long enough to hash the whole database. */
const patience = 10_000;

/** Compares all members at this one's revision. Raises alarms, then resolves with the IDs that differ. */
export async function checkCorruption(member: EtcdMember): Promise<string[]> {
  await member.backend.readIndex();
  const { state, config } = member;
  const own = state.hash();
  const { revision } = own;
  const asked = member.backend
    .members()
    .filter(({ name }) => name !== config.name)
    .map(async ({ name = '' }): Promise<Answer | undefined> => {
      try {
        return (await member.peers.call(name, 'hash', { revision }, patience)) as unknown as Answer;
      } catch (error) {
        if (error instanceof EtcdError) return undefined;
        throw error;
      }
    });
  const answers: Answer[] = [{ id: member.backend.header().memberId ?? '0', ...own }];
  for (const answer of await Promise.all(asked))
    if (answer && answer.compactRevision === own.compactRevision) answers.push(answer);
  const votes = new Map<number, number>();
  for (const { hash } of answers) votes.set(hash, (votes.get(hash) ?? 0) + 1);
  const most = [...votes].sort((a, b) => b[1] - a[1] || (a[0] === own.hash ? -1 : 1))[0]?.[0];
  const corrupt = answers.filter(({ hash }) => hash !== most).map(({ id }) => id);
  for (const memberID of corrupt) await member.backend.raiseAlarm({ memberID, alarm: 'CORRUPT' });
  return corrupt;
}

/** Checks periodically while this member is leader. Returns a cancel function. */
export function checkRegularly(member: EtcdMember, interval: number): () => void {
  return every(member.clock, interval, () => {
    if (member.replica?.raft.role === 'leader') checkCorruption(member).catch(() => {});
  });
}
