// Leader behaviour: log replication, commit, ReadIndex and leadership transfer.

import { Progress } from './progress.ts';
import { allMembers, committedIndex, isQuorum } from './quorum.ts';
import type { Raft } from './raft.ts';
import { type ConfChange, type Entry, EntryKind, type Message } from './types.ts';

export function becomeLeader(raft: Raft): void {
  raft.reset(raft.term);
  raft.role = 'leader';
  raft.leader = raft.id;
  for (const id of allMembers(raft.conf)) {
    const progress = new Progress(raft.log.lastIndex + 1);
    if (id === raft.id) {
      progress.state = 'replicate';
      progress.recentActive = true;
    }
    raft.progress.set(id, progress);
  }
  // The log may hold a pending configuration change, so allow no other until all of it is applied.
  raft.pendingConfIndex = raft.log.lastIndex;
  appendEntries(raft, [{ term: 0, index: 0, kind: EntryKind.Normal, data: '' }]);
  broadcastAppend(raft);
}

function appendEntries(raft: Raft, entries: Entry[]): void {
  let index = raft.log.lastIndex;
  raft.log.append(
    entries.map((entry): Entry => ({ term: raft.term, index: ++index, kind: entry.kind, data: entry.data })),
  );
  // The leader counts towards the quorum only once it has persisted the entries.
  raft.sendAfterSave({ type: 'appResp', to: raft.id, index });
}

function broadcastAppend(raft: Raft): void {
  for (const id of raft.progress.keys()) if (id !== raft.id) sendAppend(raft, id, 'evenIfEmpty');
}

export function broadcastHeartbeat(raft: Raft, context = raft.pendingReads.at(-1)?.context): void {
  raft.heartbeatElapsed = 0;
  const sent = raft.config.readMode === 'lease' ? raft.time : undefined;
  for (const [id, progress] of raft.progress) {
    if (id === raft.id) continue;
    // Cap the commit index at the match index: beyond it, the follower's log may diverge.
    raft.send({ type: 'heartbeat', to: id, commit: Math.min(progress.match, raft.log.committed), context, sent });
  }
}

/** Sends a follower its next entries, or a snapshot if they are compacted. Returns whether a message was sent. */
function sendAppend(raft: Raft, to: string, when: 'evenIfEmpty' | 'onlyWithEntries'): boolean {
  const progress = raft.progress.get(to);
  if (!progress || progress.paused) return false;
  const { log } = raft;
  const before = progress.next - 1;
  const logTerm = log.termAt(before);
  if (logTerm === undefined) {
    if (!progress.recentActive) return false;
    const snapshot = raft.config.snapshot();
    progress.become('snapshot');
    progress.pendingSnapshot = snapshot.index;
    raft.send({ type: 'snap', to, snapshot });
    return true;
  }
  const entries = log.slice(progress.next, log.lastIndex, raft.config.maxAppendBytes);
  if (entries.length === 0 && when === 'onlyWithEntries') return false;
  raft.send({ type: 'app', to, index: before, logTerm, entries, commit: log.committed });
  const last = entries[entries.length - 1];
  if (last) {
    if (progress.state === 'replicate') {
      progress.next = last.index + 1;
      progress.inflight.push(last.index);
    } else progress.probeSent = true;
  }
  return true;
}

/** Sends appends until the follower has been sent every entry, or flow control pauses it. */
function sendPendingAppends(raft: Raft, to: string): void {
  let wasSent = true;
  while (wasSent) wasSent = sendAppend(raft, to, 'onlyWithEntries');
}

/** Runs every election timeout. The leader steps down unless a quorum was active. */
export function checkQuorum(raft: Raft): void {
  if (!raft.quorumActive) {
    raft.becomeFollower(raft.term, '');
    return;
  }
  for (const [id, progress] of raft.progress) if (id !== raft.id) progress.recentActive = false;
}

/** Commits the highest index persisted by a quorum, if it is from this term. Returns whether commit advanced. */
function maybeCommit(raft: Raft): boolean {
  const index = committedIndex(raft.conf, (id) => raft.progress.get(id)?.match ?? 0);
  if (index <= raft.log.committed || !raft.log.matches(index, raft.term)) return false;
  raft.log.commitTo(index);
  return true;
}

/** After a configuration change, a smaller quorum may commit more, and new members need probing. */
export function reconfigured(raft: Raft): void {
  maybeCommit(raft);
  broadcastAppend(raft);
}

const committedInTerm = (raft: Raft) => raft.log.termAt(raft.log.committed) === raft.term;

export function stepLeader(raft: Raft, m: Message): boolean {
  switch (m.type) {
    case 'prop':
      return propose(raft, m.entries ?? []);
    case 'readIndex':
      readIndex(raft, m);
      return true;
    case 'appResp':
      handleAppendResponse(raft, m);
      return true;
    case 'heartbeatResp':
      handleHeartbeatResponse(raft, m);
      return true;
    case 'transferLeader':
      transfer(raft, m);
      return true;
    default:
      return true;
  }
}

function propose(raft: Raft, proposed: Entry[]): boolean {
  if (!raft.progress.has(raft.id) || raft.transferee !== '') return false;
  const entries: Entry[] = [];
  for (const entry of proposed) {
    if (entry.kind === EntryKind.Normal) {
      entries.push(entry);
      continue;
    }
    const change = JSON.parse(entry.data) as ConfChange;
    const joint = raft.conf.votersOutgoing.length > 0;
    const isAnotherPending = raft.pendingConfIndex > raft.log.applied;
    const isValidTransition = joint ? change.transition === 'leave' : change.transition !== 'leave';
    const refused = isAnotherPending || !isValidTransition;
    // Only one configuration change may be pending. Any other becomes a no-op entry.
    if (refused) entries.push({ ...entry, kind: EntryKind.Normal, data: '' });
    else {
      raft.pendingConfIndex = raft.log.lastIndex + entries.length + 1;
      entries.push(entry);
    }
  }
  appendEntries(raft, entries);
  broadcastAppend(raft);
  return true;
}

function handleAppendResponse(raft: Raft, m: Message): void {
  const progress = raft.progress.get(m.from);
  if (!progress) return;
  progress.recentActive = true;
  const index = m.index ?? 0;
  if (m.reject) {
    const { log } = raft;
    const hint = m.logTerm ? log.findConflictByTerm(m.hint ?? 0, m.logTerm).index : (m.hint ?? 0);
    if (!progress.decrease(index, hint)) return;
    if (progress.state === 'replicate') progress.become('probe');
    sendAppend(raft, m.from, 'evenIfEmpty');
    return;
  }
  if (index > raft.log.lastIndex) return;
  const wasPaused = progress.paused;
  const advanced = progress.update(index);
  if (!advanced && progress.state !== 'probe') return;
  if (progress.state === 'replicate') progress.freeTo(index);
  else if (progress.state === 'probe' || progress.match >= progress.pendingSnapshot) progress.become('replicate');
  if (maybeCommit(raft)) {
    for (const read of raft.earlyReads.splice(0)) readIndex(raft, read);
    broadcastAppend(raft);
    if (!needsHeartbeat(raft)) raft.heartbeatElapsed = 0;
  } else if (wasPaused && m.from !== raft.id) sendAppend(raft, m.from, 'evenIfEmpty');
  if (m.from !== raft.id) sendPendingAppends(raft, m.from);
  if (m.from === raft.transferee && progress.match === raft.log.lastIndex) sendTimeoutNow(raft, m.from);
}

/** Whether a broadcast append cannot replace the heartbeat: a read needs confirming, or a follower lags. */
function needsHeartbeat({ id, pendingReads, progress }: Raft): boolean {
  const isBehind = ({ state, inflight }: Progress) => state !== 'replicate' || inflight.length > 1;
  return (
    pendingReads.length > 0 ||
    [...progress].some(([member, memberProgress]) => member !== id && isBehind(memberProgress))
  );
}

function handleHeartbeatResponse(raft: Raft, m: Message): void {
  const progress = raft.progress.get(m.from);
  if (!progress) return;
  progress.recentActive = true;
  progress.probeSent = false;
  if (m.sent !== undefined) progress.acknowledgedAt = Math.max(progress.acknowledgedAt, m.sent);
  // Detect lost messages: the follower responds to heartbeats but makes no progress.
  const waiting = progress.state === 'snapshot' || progress.inflight.length > 0;
  progress.stale = waiting ? progress.stale + 1 : 0;
  if (progress.stale > (progress.state === 'snapshot' ? staleSnapshot : staleAppend)) {
    progress.stale = 0;
    progress.become('probe');
  }
  if (progress.match < raft.log.lastIndex || progress.state === 'probe') sendAppend(raft, m.from, 'evenIfEmpty');
  if (m.context) confirmReads(raft, m.from, m.context);
}

/** An append or a snapshot is considered lost after this many heartbeat responses without progress. */
const staleAppend = 5;
const staleSnapshot = 50;

function readIndex(raft: Raft, m: Message): void {
  const alone = isQuorum(raft.conf, (id) => id === raft.id);
  if (!committedInTerm(raft)) {
    raft.earlyReads.push(m);
    return;
  }
  const context = m.context ?? '';
  if (alone || leaseHolds(raft)) {
    respondToRead(raft, m.from, context, raft.log.committed);
    return;
  }
  raft.pendingReads.push({ context, from: m.from, index: raft.log.committed, acks: new Set([raft.id]) });
  broadcastHeartbeat(raft, context);
}

/** Whether a quorum acknowledged a heartbeat so recently that no other leader can have been elected. */
function leaseHolds(raft: Raft): boolean {
  if (raft.config.readMode !== 'lease' || raft.handedOver) return false;
  const { time, progress } = raft;
  const since = committedIndex(raft.conf, (id) =>
    id === raft.id ? time : (progress.get(id)?.acknowledgedAt ?? -Infinity),
  );
  return time < since + raft.config.lease;
}

/** Records a heartbeat acknowledgement for a read. A quorum confirms that read and all earlier ones. */
function confirmReads(raft: Raft, from: string, context: string): void {
  const at = raft.pendingReads.findIndex((read) => read.context === context);
  const read = raft.pendingReads[at];
  if (!read) return;
  read.acks.add(from);
  if (!isQuorum(raft.conf, (id) => read.acks.has(id))) return;
  for (const done of raft.pendingReads.splice(0, at + 1)) respondToRead(raft, done.from, done.context, done.index);
}

function respondToRead(raft: Raft, to: string, context: string, index: number): void {
  if (to === raft.id) raft.addReadState({ context, index });
  else raft.send({ type: 'readIndexResp', to, context, index });
}

/** Transfers leadership once the transferee's log has caught up. */
function transfer(raft: Raft, m: Message): void {
  const to = m.from;
  if (to === raft.id || raft.transferee === to || !raft.conf.voters.includes(to)) return;
  const progress = raft.progress.get(to);
  if (!progress) return;
  raft.transferee = to;
  raft.electionElapsed = 0;
  if (progress.match === raft.log.lastIndex) sendTimeoutNow(raft, to);
  else sendAppend(raft, to, 'evenIfEmpty');
}

function sendTimeoutNow(raft: Raft, to: string): void {
  raft.handedOver = true;
  raft.send({ type: 'timeoutNow', to });
}
