// Labels and captions for Raft's messages, entries and state changes, in the terms of the Raft paper.

import type { EntrySummary } from '../../../cluster/cluster.ts';
import { type Frame, latestMember, type Member, type Message, memberOf, obstacle, progressOf } from './frame.ts';

/** The key that *Write* puts. It is outside /registry, so Kubernetes ignores it. */
export const demoKey = 'x';

const entries = (from: number, to: number) => (from === to ? `entry ${to}` : `entries ${from}–${to}`);

/** A short label for the diagram, and the message's content. */
export function describeMessage(message: Message): [label: string, content: string] {
  const { term, index = 0, logTerm, commit, reject, entryCount, context } = message;
  const mark = reject ? '✗' : '✓';
  const verdict = `${reject ? 'rejected' : 'granted'} for term ${term}`;
  const candidate = `for term ${term}, last entry ${index} of term ${logTerm}`;
  switch (message.type) {
    case 'preVote':
      return ['PreVote?', `PreVote ${candidate}`];
    case 'vote':
      return ['Vote?', `RequestVote ${candidate}`];
    case 'preVoteResp':
      return [`PreVote ${mark}`, `Pre-vote ${verdict}`];
    case 'voteResp':
      return [`Vote ${mark}`, `Vote ${verdict}`];
    case 'app': {
      const carried = entryCount > 0 ? entries(index + 1, index + entryCount) : 'no entries';
      return ['Append', `AppendEntries, term ${term}: ${carried} after ${index} of term ${logTerm}, commit ${commit}`];
    }
    case 'appResp':
      if (message.index === undefined) return ['Stale ✗', `Rejected: the current term is ${term}`];
      return [`Append ${mark}`, reject ? `Append rejected: no match at ${index}` : `Append accepted up to ${index}`];
    case 'heartbeat':
      return ['Heartbeat', `Heartbeat, term ${term}, commit ${commit}${context ? ', to confirm a read' : ''}`];
    case 'heartbeatResp':
      return ['Ack', `Heartbeat response, term ${term}${context ? ', confirms a read' : ''}`];
    case 'snap':
      return ['Snapshot', `InstallSnapshot up to ${index}`];
    case 'prop':
      return ['Proposal', 'Proposal, forwarded to the leader'];
    case 'readIndex':
      return ['Read?', 'ReadIndex request for a linearizable read'];
    case 'readIndexResp':
      return ['Read ✓', `ReadIndex response: read after applying ${index}`];
    case 'transferLeader':
      return ['Transfer', 'Request to transfer the leadership'];
    case 'timeoutNow':
      return ['Timeout', 'TimeoutNow: start an election'];
  }
}

export const messageText = (message: Message): string =>
  `${message.from} → ${message.to}: ${describeMessage(message)[1]}`;

/** The two lines of a log cell. */
export function entryLabel(entry: EntrySummary | undefined): [string, string] {
  if (!entry) return ['…', ''];
  const { operation, object, key = '', value } = entry;
  if (object) return [operation === 'delete' ? `− ${object.kind}` : object.kind, object.name];
  return [operation, value === undefined ? key : `${key}=${value}`];
}

export function entryText(entry: EntrySummary | undefined): string {
  if (!entry) return 'content not recorded';
  if (entry.operation === 'no-op') return 'no-op (a new leader’s empty entry, or a refused configuration change)';
  if (entry.isConfiguration) return `configuration change: ${entryLabel(entry).join(' ').trim()}`;
  return entry.object ? `${entry.operation} ${entry.key}` : entryLabel(entry).join(' ').trim();
}

/** Undefined for a voter that has started. */
export function standingOf(frame: Frame, { name }: Member): string | undefined {
  const { voters, learners, unstarted } = latestMember(frame);
  if (unstarted.includes(name)) return 'unstarted';
  if (learners.includes(name)) return 'learner';
  return voters.length > 0 && !voters.includes(name) ? 'not a member' : undefined;
}

export function roleOf(frame: Frame, member: Member): string {
  const { state, role } = member;
  const standing = standingOf(frame, member);
  if (state !== 'running') return standing === 'learner' ? `${state} learner` : (standing ?? state);
  return standing ?? (role === 'preCandidate' ? 'pre-candidate' : role);
}

const quorumOf = ({ voters }: Member) => `${Math.floor(voters.length / 2) + 1} of ${voters.length}`;

export function quorumText(frame: Frame): string {
  const member = latestMember(frame);
  const unstarted = member.voters.filter((name) => member.unstarted.includes(name));
  if (member.voters.length === 0) return '';
  const notes = unstarted.map((name) => `${name} unstarted`);
  return [`Quorum: ${quorumOf(member)}`, ...notes].join('\n');
}

export function indexesText(frame: Frame, { name, commit }: Member): string {
  const progress = progressOf(frame, name);
  return progress ? `commit ${commit}, match ${progress.match}` : `commit ${commit}`;
}

export function memberText(frame: Frame, member: Member): string {
  const { name, term, vote, votes, timer, role, cutFrom } = member;
  const progress = progressOf(frame, name);
  const deadline = role === 'leader' ? 'quorum check' : 'election timeout';
  const facts = [`${name}: ${roleOf(frame, member)}`];
  if (term > 0) facts.push(`term ${term}`, indexesText(frame, member));
  if (progress) facts.push(`next ${progress.next}`);
  if (vote) facts.push(`voted for ${vote}`);
  if (votes.length > 0) facts.push(`has votes from ${votes.join(' and ')}`);
  if (timer) facts.push(`${deadline} in ${(timer.timeout - timer.elapsed) * timer.tickMs} ms`);
  if (cutFrom.length > 0) facts.push(`cut off from ${cutFrom.join(' and ')}`);
  return facts.join(', ');
}

function describeRole(before: Member, { role, term, leader }: Member): string | undefined {
  if (role === before.role && term === before.term) return undefined;
  if (role === 'leader') return `won the election for term ${term}`;
  if (role === 'candidate') return `won the pre-vote and is a candidate in term ${term}`;
  if (role === 'preCandidate') return 'timed out and started a pre-vote';
  if (before.role === 'leader')
    return term > before.term ? `saw term ${term} and stepped down` : 'stepped down without a quorum (CheckQuorum)';
  return leader ? `follows ${leader} in term ${term}` : `is a follower in term ${term}`;
}

const configurationOf = ({ voters, learners }: Member) => `${voters} ${learners}`;

function memberChanges(before: Member, member: Member, replication: boolean): string[] {
  const { name, vote, term, replaced, lastIndex, commit } = member;
  const changes: string[] = [];
  const roleChange = describeRole(before, member);
  if (roleChange) changes.push(roleChange);

  const isNewVote = vote !== before.vote || term !== before.term;
  if (replication && vote && vote !== name && isNewVote) changes.push(`voted for ${vote}`);

  const lostBefore = before.replaced?.entries[0];
  const lost = replaced?.entries[0];
  const truncated = replaced && lost && (lost.index !== lostBefore?.index || lost.term !== lostBefore.term);
  if (truncated) {
    const range = entries(lost.index, lost.index + replaced.count - 1);
    changes.push(`replaced its uncommitted ${range} with the leader’s log`);
  } else if (replication && lastIndex > before.lastIndex) {
    changes.push(`appended ${entries(before.lastIndex + 1, lastIndex)}`);
  }
  if (replication && commit > before.commit) changes.push(`committed up to ${commit}`);

  const isReconfigured = configurationOf(member) !== configurationOf(before);
  if (isReconfigured && (replication || member.role === 'leader')) {
    changes.push(`applied a configuration with a quorum of ${quorumOf(member)}`);
  }
  return changes;
}

/** What changed between two frames. Without `replication`, routine appends and commits are left out. */
export function describeChanges(previous: Frame, frame: Frame, replication: boolean): string {
  const sentences: string[] = [];
  for (const member of frame.members) {
    const before = memberOf(previous, member.name);
    if (before.term === 0) continue;
    if (before.state !== member.state) {
      sentences.push(`${member.name} is ${member.state}.`);
      continue;
    }

    const changes = memberChanges(before, member, replication);
    if (changes.length > 0) sentences.push(`${member.name} ${changes.join(' and ')}.`);
    for (const { value, error } of member.responses) {
      if (before.responses.some((known) => known.value === value)) continue;
      const outcome = error ? `got “${error}”` : 'was acknowledged';
      sentences.push(`The write ${demoKey}=${value} ${outcome}.`);
    }
  }
  return sentences.join(' ');
}

/** The caption for a delivery that changed no role, log or commit index. */
export function describeDelivery(previous: Frame, frame: Frame, message: Message): string {
  const { from, to, type, term } = message;
  const before = memberOf(previous, to);
  const receiver = memberOf(frame, to);
  if (receiver.received === before.received)
    return `The message did not reach ${to}: ${obstacle(previous, message) ?? 'the network lost or delayed it'}.`;
  const newest = previous.messages.at(-1)?.serial ?? 0;
  const reply = frame.messages.find((each) => each.serial > newest && each.from === to && each.to === from);
  if (type === 'vote' || type === 'preVote') {
    if (reply?.reject) return `${to} rejected the request: ${whyRejected(receiver, message)}.`;
    if (reply) return `${to} granted the request.`;
    if (term > receiver.term) {
      if (receiver.leader === to) return `${to} ignored the request: it is the leader.`;
      return `${to} ignored the request: it heard from its leader less than an election timeout ago.`;
    }
  }
  if (term !== 0 && term < receiver.term) return `${to} is in term ${receiver.term}, so the message was stale.`;
  if (reply?.reject) return `${to} rejected the append: it has no entry ${message.index} of term ${message.logTerm}.`;
  if (type === 'heartbeat' || type === 'app') return `${to} reset its election timer.`;
  const match = receiver.progress[from]?.match;
  if (match !== before.progress[from]?.match) return `${to} raised the match index of ${from} to ${match}.`;
  if (receiver.votes.length > before.votes.length)
    return `${to} has ${receiver.votes.length} of ${receiver.voters.length} votes.`;
  if (reply?.type === 'app' && reply.entryCount > 0) return `${to} sends ${from} the entries that it is missing.`;
  return `${to} received the message from ${from}.`;
}

function whyRejected({ term, vote, leader }: Member, request: Message): string {
  if (request.term < term) return `it is already in term ${term}`;
  if (request.term === term && vote !== request.from) {
    if (vote) return `it has voted for ${vote} in this term`;
    if (leader) return `it follows ${leader} in this term`;
  }
  return 'its own log is more up to date';
}
