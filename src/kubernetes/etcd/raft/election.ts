// Leader election: campaigning with PreVote, and handling vote requests.

import { allVoters } from './quorum.ts';
import type { Raft } from './raft.ts';
import { EntryKind, type Message } from './types.ts';

/** Starts an election (MsgHup upstream), unless a committed configuration change is still unapplied. */
export function hup(raft: Raft, how: 'preVote' | 'transfer'): void {
  if (raft.role === 'leader' || !raft.promotable) return;
  const { log } = raft;
  for (let index = log.applied + 1; index <= log.committed; index++)
    if (log.entries[index - log.offset - 1]?.kind === EntryKind.ConfChange) return;
  campaign(raft, how);
}

/** Requests votes. 'preVote' does not increase the term; 'transfer' gets votes even if the leader is alive. */
export function campaign(raft: Raft, how: 'preVote' | 'vote' | 'transfer'): void {
  const isPreVote = how === 'preVote';
  if (isPreVote) {
    raft.votes = new Map();
    raft.role = 'preCandidate';
    raft.leader = '';
    raft.electionElapsed = 0;
    const { electionTicks, random } = raft.config;
    raft.electionTimeout = electionTicks + Math.floor(random() * electionTicks);
  } else {
    raft.reset(raft.term + 1);
    raft.role = 'candidate';
    raft.vote = raft.id;
  }
  const term = isPreVote ? raft.term + 1 : raft.term;
  const { log } = raft;
  for (const id of allVoters(raft.conf)) {
    if (id === raft.id) {
      // The candidate's own vote counts only once it is persisted.
      raft.sendAfterSave({ type: isPreVote ? 'preVoteResp' : 'voteResp', to: id, term });
      continue;
    }
    const m = { to: id, term, index: log.lastIndex, logTerm: log.lastTerm };
    if (how === 'transfer') raft.send({ type: 'vote', ...m, context: 'transfer' });
    else raft.send({ type: isPreVote ? 'preVote' : 'vote', ...m });
  }
}

/** Grants one vote per term, or any number of pre-votes, to candidates whose log is at least as up to date. */
export function handleVoteRequest(raft: Raft, m: Message): void {
  const isRepeat = raft.vote === m.from;
  const hasNoVoteOrLeader = raft.vote === '' && raft.leader === '';
  const isPreVoteForLaterTerm = m.type === 'preVote' && m.term > raft.term;
  const canVote = isRepeat || hasNoVoteOrLeader || isPreVoteForLaterTerm;
  const type = m.type === 'vote' ? 'voteResp' : 'preVoteResp';
  if (canVote && raft.log.isUpToDate(m.index ?? 0, m.logTerm ?? 0)) {
    raft.sendAfterSave({ type, to: m.from, term: m.term });
    if (m.type === 'vote') {
      raft.electionElapsed = 0;
      raft.vote = m.from;
    }
  } else raft.sendAfterSave({ type, to: m.from, term: raft.term, reject: true });
}
