// Lets the Raft view read a member's state and step it. It only delays, reorders or drops messages, advances timers
// and proposes writes, all of which Raft must tolerate anyway. It never edits a term, a vote or the log.

import { messageOf } from '../../../base/lib/errors.ts';
import type { Raft } from '../raft/raft.ts';
import type { Message, Role } from '../raft/types.ts';
import { type EntrySummary, summarizeEntry } from './entry-summary.ts';
import { type Membership, membershipOf } from './inspect.ts';
import type { EtcdMember } from './member.ts';
import type { Replica } from './replica.ts';

export interface RaftRequest {
  /** Whether outgoing messages are held from now on. False sends those that are held. */
  hold?: boolean;
  /** With `hold`, also holds the messages that confirm linearizable reads, which blocks those reads. */
  holdReads?: boolean;
  action?:
    | { type: 'deliver' | 'drop'; id: number }
    | { type: 'tick'; ticks: number }
    /** Fires the election timer. A leader then checks its quorum. */
    | { type: 'timeout' }
    /** Advances a follower's election timer to the minimum timeout, after which it grants votes. */
    | { type: 'expire leader' }
    | { type: 'put'; key: string; value: string };
  /** The indexes of entries to summarize. */
  summarize?: number[];
}

/** `from` and `to` are member names. */
export interface HeldMessage extends Omit<Message, 'entries' | 'snapshot'> {
  id: number;
  entryCount: number;
}

export interface RaftStatus extends Membership {
  role: Role;
  term: number;
  /** Member names, or '' for none. */
  vote: string;
  leader: string;
  /** The members that granted this candidate's current request. */
  votes: string[];
  /** The log in memory, as the first index of each term. */
  terms: { index: number; term: number }[];
  lastIndex: number;
  commit: number;
  /** A leader's match and next index for each member. */
  progress: Record<string, { match: number; next: number }>;
  /** The election timer and the time until any timer fires, in ticks of `tickMs`. */
  timer: { elapsed: number; timeout: number; next: number; tickMs: number };
  held: HeldMessage[];
  /** The number of Raft messages received. */
  received: number;
  /** A disk write is in progress, so more messages may follow. */
  saving: boolean;
  /** The first entries of the suffix that a leader last overwrote, and its length. */
  replaced: { entries: EntrySummary[]; count: number } | undefined;
  /** The latest responses to 'put' actions. */
  responses: { value: string; error?: string }[];
  summaries: EntrySummary[];
}

/** Overwritten entries are reported until the log has grown by this many entries. */
const replacedLifetime = 200;
const maxTerms = 50;
const maxResponses = 5;

export class RaftDebugger {
  readonly #member: EtcdMember;
  #responses: RaftStatus['responses'] = [];

  constructor(member: EtcdMember) {
    this.#member = member;
  }

  /** Returns undefined unless the member has joined and is running. */
  handle({ hold, holdReads = false, action, summarize = [] }: RaftRequest): RaftStatus | undefined {
    const { replica, peers, ticker, halted } = this.#member;
    if (!replica || halted) return undefined;
    if (hold !== undefined) peers.hold(hold, holdReads);
    if (hold || action) ticker?.catchUp();
    if (action) this.#act(replica, action);
    return this.#status(replica, summarize);
  }

  #act(replica: Replica, action: NonNullable<RaftRequest['action']>): void {
    const { raft } = replica;
    if ('id' in action) this.#member.peers.release(action.id, action.type === 'deliver');
    else if (action.type === 'put') {
      const { key, value } = action;
      replica.propose({ put: { key, value } }, (outcome) => {
        const response = { value, ...('error' in outcome && { error: messageOf(outcome.error) }) };
        this.#responses = [...this.#responses, response].slice(-maxResponses);
      });
      replica.drain();
    } else if (raft.config.readMode === 'lease')
      throw new Error('Timers cannot be advanced: lease reads depend on bounded clock drift.');
    else if (action.type === 'tick') for (let i = 0; i < action.ticks; i++) replica.tick();
    else if (action.type === 'timeout') {
      raft.electionElapsed = raft.electionTimeout;
      replica.tick();
    } else if (raft.role === 'follower')
      raft.electionElapsed = Math.max(raft.electionElapsed, raft.config.electionTicks);
  }

  #status({ raft, writing }: Replica, summarize: number[]): RaftStatus {
    const { state, peers, config, tick, ticker } = this.#member;
    const { log } = raft;
    const nameOf = (id: string) => state.attributes.get(id)?.name ?? id;
    const entriesSinceReplaced = log.lastIndex - (log.replaced?.last ?? 0);
    const replaced = entriesSinceReplaced < replacedLifetime ? log.replaced : undefined;
    const leads = raft.role === 'leader';
    const timeout = leads ? raft.config.electionTicks : raft.electionTimeout;
    const heartbeat = leads ? raft.config.heartbeatTicks - raft.heartbeatElapsed : Infinity;
    const elapsed = Math.min(timeout, raft.electionElapsed + (ticker?.owed ?? 0));
    return {
      role: raft.role,
      term: raft.term,
      vote: nameOf(raft.vote),
      leader: nameOf(raft.leader),
      votes: [...raft.votes].flatMap(([id, granted]) => (granted ? [nameOf(id)] : [])),
      ...membershipOf(this.#member),
      terms: termsOf(raft),
      lastIndex: log.lastIndex,
      commit: log.committed,
      progress: Object.fromEntries([...raft.progress].map(([id, { match, next }]) => [nameOf(id), { match, next }])),
      timer: { elapsed, timeout, next: Math.max(1, Math.min(timeout - elapsed, heartbeat)), tickMs: tick },
      held: (peers.held ?? []).map(({ id, to, message: { entries, snapshot, ...message } }) => ({
        ...message,
        ...(snapshot && { index: snapshot.index }),
        id,
        from: config.name,
        to,
        entryCount: entries?.length ?? 0,
      })),
      received: peers.received,
      saving: writing,
      replaced: replaced && {
        count: replaced.count,
        entries: replaced.entries.map((entry) => summarizeEntry(entry, state)),
      },
      responses: this.#responses,
      summaries: summarize.flatMap((index) => {
        const entry = log.entries[index - log.firstIndex];
        return entry ? [summarizeEntry(entry, state)] : [];
      }),
    };
  }
}

function termsOf({ log }: Raft): RaftStatus['terms'] {
  const terms: RaftStatus['terms'] = [];
  for (const { index, term } of log.entries) if (term !== terms.at(-1)?.term) terms.push({ index, term });
  return terms.slice(-maxTerms);
}
