// The state of all etcd members at one moment, as the Raft view draws it.

import type { HeldMessage, RaftStatus } from '../../../cluster/cluster.ts';

export interface Member extends Omit<RaftStatus, 'held' | 'summaries' | 'timer'> {
  name: string;
  /** A stopped member keeps the log that it last reported. */
  state: 'running' | 'stopped' | 'frozen';
  timer: RaftStatus['timer'] | undefined;
  /** The members from which a partition separates it. */
  cutFrom: string[];
}

export interface Message extends HeldMessage {
  /** Unique across members, in the order in which messages appeared. */
  serial: number;
}

export interface Frame {
  /** Cluster milliseconds. */
  time: number;
  members: Member[];
  messages: Message[];
  /** What led to this frame. */
  caption: string;
}

export const unknownMember = (name: string): Member => ({
  name,
  state: 'stopped',
  role: 'follower',
  term: 0,
  vote: '',
  leader: '',
  votes: [],
  voters: [],
  learners: [],
  unstarted: [],
  terms: [],
  lastIndex: 0,
  commit: 0,
  progress: {},
  timer: undefined,
  received: 0,
  saving: false,
  replaced: undefined,
  responses: [],
  cutFrom: [],
});

export const memberOf = ({ members }: Frame, name: string): Member =>
  members.find((member) => member.name === name) ?? unknownMember(name);

/** Undefined if the member does not have the entry yet, or has compacted it. */
export const termAt = ({ terms, lastIndex }: Member, index: number): number | undefined =>
  index > lastIndex ? undefined : terms.findLast((run) => run.index <= index)?.term;

export const isLeader = ({ role, state }: Member): boolean => role === 'leader' && state !== 'stopped';

/** What the leader of the highest term knows about another member's log. */
export function progressOf({ members }: Frame, name: string): Member['progress'][string] | undefined {
  const [leader] = members.filter(isLeader).sort((a, b) => b.term - a.term);
  return leader?.name === name ? undefined : leader?.progress[name];
}

/** The member whose configuration is shown: a leader, or the one that has committed most. */
export function latestMember({ members }: Frame): Member {
  const byCommit = members.toSorted((a, b) => b.commit - a.commit);
  return byCommit.find(isLeader) ?? byCommit[0] ?? unknownMember('');
}

/** Why a message would not be processed now, if so. */
export function obstacle(frame: Frame, { from, to }: { from: string; to: string }): string | undefined {
  if (memberOf(frame, from).cutFrom.includes(to)) return 'the link is cut';
  const down = [from, to].map((name) => memberOf(frame, name)).find(({ state }) => state !== 'running');
  return down && `${down.name} is ${down.state}`;
}

/** Whether an AppendEntries message carries the entry at `index`. */
export const carries = ({ type, index: previous = 0, entryCount }: Message, index: number): boolean =>
  type === 'app' && index > previous && index <= previous + entryCount;

/** Neighbouring terms get clearly different hues. Red is left for faults. */
const hues = [195, 250, 145, 310, 85];
export const hueOf = (term: number): number => hues[term % hues.length] as number;
