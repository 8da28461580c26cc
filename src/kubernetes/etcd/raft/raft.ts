// Raft as a pure state machine, in the style of etcd-io/raft. step(message) and tick() update it, and ready() returns
// what to send, persist and apply. It has no I/O, clock or promises, and randomness comes from the config.
//
// The host may send `messages` immediately. It must persist `unsaved`, one write at a time, before sending the
// `afterSave` messages (or stepping those addressed to itself), and apply `committed` in order. A leader thus
// replicates in parallel with its own disk write, but only persisted entries count towards a quorum.
//
// Invariants:
// - There is at most one leader per term.
// - A leader commits by counting replicas only for entries of its own term.
// - Votes and entries are persisted before they are acknowledged.
// - A configuration change is applied only once the persisted commit index covers it.

import { campaign, handleVoteRequest, hup } from './election.ts';
import { handleAppend, handleHeartbeat, handleSnapshot } from './follower.ts';
import { becomeLeader, broadcastHeartbeat, checkQuorum, reconfigured, stepLeader } from './leader.ts';
import type { RaftLog } from './log.ts';
import { Progress } from './progress.ts';
import { allMembers, changeConf, isQuorum, type VoteResult, voteResult } from './quorum.ts';
import {
  type ConfChange,
  type ConfState,
  type Entry,
  EntryKind,
  type HardState,
  type Id,
  type Message,
  type ReadState,
  type Ready,
  type Role,
  type Snapshot,
  type Unsaved,
} from './types.ts';

export interface RaftConfig {
  id: Id;
  log: RaftLog;
  hardState: { term: number; vote: Id };
  conf: ConfState;
  /** Returns a float in [0, 1), to randomize election timeouts. */
  random: () => number;
  /** Snapshots the applied state, for a follower that needs compacted entries. */
  snapshot: () => Snapshot;
  electionTicks?: number;
  heartbeatTicks?: number;
  /** Bytes of entries in one append. */
  maxAppendBytes?: number;
  /**
   * 'safe' confirms each read with a quorum (ReadIndex). 'lease' skips that for `lease` after a quorum acknowledged a
   * heartbeat. To make this safe, members do not vote for `electionTicks` after a leader's message or a restart.
   */
  readMode?: 'safe' | 'lease';
  /**
   * The duration of the leader lease, in units of `time`. At most (electionTicks - 1) ticks of the fastest member's
   * clock, as measured by the slowest.
   */
  lease?: number;
}

export class Raft {
  readonly id: Id;
  readonly log: RaftLog;
  readonly config: Required<RaftConfig>;
  term: number;
  vote: Id;
  role: Role = 'follower';
  leader: Id = '';
  conf: ConfState;
  /** The current time, which the host sets before each call. Used only for the leader lease. */
  time = 0;
  /** Set by the host while it cannot persist anything. */
  isDiskFull = false;

  /** Leader only. */
  progress = new Map<Id, Progress>();
  votes = new Map<Id, boolean>();
  transferee: Id = '';
  pendingConfIndex = 0;
  /** Leader: reads that wait for a quorum to confirm the leadership, oldest first. */
  pendingReads: { context: string; from: Id; index: number; acks: Set<Id> }[] = [];
  /** Leader: reads deferred until an entry of this term is committed. */
  earlyReads: Message[] = [];
  /** Leader: it has sent timeoutNow, which may start an election at any time and so invalidates its lease. */
  handedOver = false;

  /** Ticks since the last message from a leader of any term. */
  sinceLeader: number;

  electionElapsed = 0;
  heartbeatElapsed = 0;
  electionTimeout = 0;

  private messages: Message[] = [];
  private afterSave: Message[] = [];
  private reads: ReadState[] = [];
  /** The hard state of the latest disk write, which may still be in progress. */
  private savedState: HardState;
  /** The commit index that is on disk. */
  private durableCommit: number;
  private unsavedSnapshot: Snapshot | undefined;

  constructor(config: RaftConfig) {
    this.config = {
      electionTicks: 10,
      heartbeatTicks: 1,
      maxAppendBytes: 1 << 20,
      readMode: 'safe',
      lease: 0,
      ...config,
    };
    this.id = config.id;
    this.log = config.log;
    this.term = config.hardState.term;
    this.vote = config.hardState.vote;
    this.savedState = { ...config.hardState, commit: this.log.committed };
    this.durableCommit = this.log.committed;
    this.conf = config.conf;
    // This member may have extended a leader's lease just before it restarted.
    this.sinceLeader = this.term > 0 ? 0 : this.config.electionTicks;
    this.becomeFollower(this.term, '');
  }

  /** Whether a leader's lease may depend on this member, which must then withhold its vote. */
  private get keepsVote(): boolean {
    return this.config.readMode === 'lease' && this.sinceLeader < this.config.electionTicks;
  }

  get isLearner(): boolean {
    return this.conf.learners.includes(this.id);
  }

  /** Whether this member may campaign: it is a voter, can store its vote, and has no pending snapshot. */
  get promotable(): boolean {
    return (
      !this.isDiskFull &&
      this.unsavedSnapshot === undefined &&
      (this.conf.voters.includes(this.id) || this.conf.votersOutgoing.includes(this.id))
    );
  }

  /** Advances the election and heartbeat timers. */
  tick(): void {
    this.sinceLeader++;
    if (this.role === 'leader') {
      this.heartbeatElapsed++;
      this.electionElapsed++;
      if (this.electionElapsed >= this.config.electionTicks) {
        this.electionElapsed = 0;
        checkQuorum(this);
        this.transferee = '';
      }
      if (this.role === 'leader' && this.heartbeatElapsed >= this.config.heartbeatTicks) broadcastHeartbeat(this);
      return;
    }
    this.electionElapsed++;
    if (this.promotable && this.electionElapsed >= this.electionTimeout) {
      this.electionElapsed = 0;
      hup(this, 'preVote');
    }
  }

  /**
   * How many ticks may be batched. For a leader, until its next heartbeat. For a follower, one more than the heartbeat
   * interval, but never past its election timeout.
   */
  get slack(): number {
    const { heartbeatTicks } = this.config;
    if (this.role === 'leader') return Math.max(1, heartbeatTicks - this.heartbeatElapsed);
    if (this.leader === '') return 1;
    const untilElection = this.electionTimeout - this.electionElapsed;
    return Math.max(1, Math.min(heartbeatTicks + 1, untilElection));
  }

  /** Starts an election immediately. PreVote keeps it from disrupting an existing leader. */
  campaign(): void {
    if (this.role !== 'leader' && this.promotable && !this.keepsVote) hup(this, 'preVote');
  }

  /** Appends commands to the log, or forwards them to the leader. Returns false if the proposal is dropped. */
  propose(data: string[], kind: EntryKind = EntryKind.Normal): boolean {
    const entries = data.map((text): Entry => ({ term: 0, index: 0, kind, data: text }));
    return this.step({ type: 'prop', from: this.id, to: this.id, term: 0, entries });
  }

  /** Requests the index that a linearizable read must wait for (see Ready.reads). Returns false without a leader. */
  readIndex(context: string): boolean {
    return this.step({ type: 'readIndex', from: this.id, to: this.id, term: 0, context });
  }

  transferLeadership(to: Id): void {
    this.step({ type: 'transferLeader', from: to, to: this.leader, term: 0 });
  }

  /** Processes one message. Returns false if a request was dropped because no leader can accept it. */
  step(m: Message): boolean {
    const isVote = m.type === 'vote' || m.type === 'preVote';
    const isOrdinaryVote = isVote && m.context !== 'transfer';
    if (isOrdinaryVote && this.keepsVote && m.term >= this.term) return true;
    if (m.term > this.term) {
      // If the leader appears healthy, the candidate was probably partitioned.
      const hasHealthyLeader = this.leader !== '' && this.electionElapsed < this.config.electionTicks;
      if (isOrdinaryVote && hasHealthyLeader) return true;
      // Pre-votes carry a future term, which the receiver must not adopt.
      const hasFutureTerm = m.type === 'preVote' || (m.type === 'preVoteResp' && !m.reject);
      if (!hasFutureTerm) {
        const fromLeader = m.type === 'app' || m.type === 'heartbeat' || m.type === 'snap';
        this.becomeFollower(m.term, fromLeader ? m.from : '');
      }
    } else if (m.term !== 0 && m.term < this.term) {
      if (m.type === 'app' || m.type === 'heartbeat')
        // Send the stale leader our term. Otherwise a member whose term grew in a partition could never rejoin.
        this.send({ type: 'appResp', to: m.from });
      else if (m.type === 'preVote') this.sendAfterSave({ type: 'preVoteResp', to: m.from, reject: true });
      return true;
    }
    if (isVote) {
      handleVoteRequest(this, m);
      return true;
    }
    if (this.role === 'leader') return stepLeader(this, m);
    return this.stepOther(m);
  }

  private stepOther(m: Message): boolean {
    switch (m.type) {
      case 'app':
      case 'heartbeat':
      case 'snap':
        if (this.role !== 'follower') this.becomeFollower(m.term, m.from);
        this.electionElapsed = 0;
        this.sinceLeader = 0;
        this.leader = m.from;
        if (m.type === 'app') handleAppend(this, m);
        else if (m.type === 'heartbeat') handleHeartbeat(this, m);
        else handleSnapshot(this, m);
        return true;
      case 'preVoteResp':
      case 'voteResp':
        this.countVote(m);
        return true;
      case 'prop':
      case 'readIndex':
      case 'transferLeader':
        if (this.leader === '' || this.role !== 'follower') return false;
        // The leader accepts a forwarded proposal only in the term given as `logTerm`.
        this.send({
          ...m,
          to: this.leader,
          from: m.type === 'transferLeader' ? m.from : this.id,
          term: 0,
          logTerm: this.term,
        });
        return true;
      case 'readIndexResp':
        this.reads.push({ context: m.context ?? '', index: m.index ?? 0 });
        return true;
      case 'timeoutNow':
        if (this.promotable) hup(this, 'transfer');
        return true;
      default:
        return true;
    }
  }

  private countVote(m: Message): void {
    const expectingRole = m.type === 'preVoteResp' ? 'preCandidate' : 'candidate';
    if (this.role !== expectingRole) return;
    const result = this.recordVote(m.from, !m.reject);
    if (result === 'won') {
      if (this.role === 'preCandidate') campaign(this, 'vote');
      else becomeLeader(this);
    } else if (result === 'lost') this.becomeFollower(this.term, '');
  }

  recordVote(id: Id, granted: boolean): VoteResult {
    if (!this.votes.has(id)) this.votes.set(id, granted);
    return voteResult(this.conf, (voter) => this.votes.get(voter));
  }

  becomeFollower(term: number, leader: Id): void {
    this.reset(term);
    this.role = 'follower';
    this.leader = leader;
  }

  /** Resets volatile state, and clears the vote if the term changes. */
  reset(term: number): void {
    if (term !== this.term) {
      this.term = term;
      this.vote = '';
    }
    this.leader = '';
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    const { electionTicks, random } = this.config;
    this.electionTimeout = electionTicks + Math.floor(random() * electionTicks);
    this.votes = new Map();
    this.transferee = '';
    this.pendingConfIndex = 0;
    this.pendingReads = [];
    this.earlyReads = [];
    this.handedOver = false;
    this.progress = new Map();
  }

  /** Queues a message to send immediately. */
  send(m: Omit<Message, 'from' | 'term'> & { from?: Id; term?: number }): void {
    this.messages.push({ from: this.id, term: this.term, ...m });
  }

  /** Queues a message to send once the current state is persisted. */
  sendAfterSave(m: Omit<Message, 'from' | 'term'> & { term?: number }): void {
    this.afterSave.push({ from: this.id, term: this.term, ...m });
  }

  addReadState(read: ReadState): void {
    this.reads.push(read);
  }

  /** Installs a leader's snapshot. The host persists and applies its data. */
  restore(snapshot: Snapshot): void {
    this.log.restore(snapshot.index, snapshot.term);
    this.conf = snapshot.conf;
    this.unsavedSnapshot = snapshot;
  }

  /** Applies a committed configuration change, or ignores it if it is invalid. */
  applyConfChange(change: ConfChange): ConfState {
    try {
      this.conf = changeConf(this.conf, change);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      return this.conf;
    }
    if (this.role !== 'leader') return this.conf;
    const members = new Set(allMembers(this.conf));
    for (const id of this.progress.keys()) if (!members.has(id)) this.progress.delete(id);
    for (const id of members) {
      if (this.progress.has(id)) continue;
      const progress = new Progress(this.log.lastIndex + 1);
      progress.recentActive = true;
      this.progress.set(id, progress);
    }
    if (!members.has(this.id) || this.isLearner) {
      // a leader that is no longer a voter steps down
      this.becomeFollower(this.term, '');
      return this.conf;
    }
    if (this.transferee && !members.has(this.transferee)) this.transferee = '';
    reconfigured(this);
    return this.conf;
  }

  /** Returns pending work. Pass `save` when no disk write is in progress, to get the unsaved state too. */
  ready(save: boolean): Ready {
    const { messages, reads } = this;
    this.messages = [];
    this.reads = [];
    // `save` implies that the previous write has finished.
    if (save) this.durableCommit = this.savedState.commit;
    const unsaved = save ? this.takeUnsaved() : undefined;
    const { log } = this;
    const unsavedConfIndex = this.firstUnsavedConfIndex();
    const upTo = unsavedConfIndex > 0 ? unsavedConfIndex - 1 : log.committed;
    // The host must receive a pending snapshot before the entries that follow it.
    const hold = this.unsavedSnapshot !== undefined || log.applied === upTo;
    const committed = hold ? [] : log.slice(log.applied + 1, upTo);
    log.applied += committed.length;
    return { messages, unsaved, committed, reads };
  }

  get hasUnsavedSnapshot(): boolean {
    return this.unsavedSnapshot !== undefined;
  }

  /** Whether ready(true) would return state to persist or `afterSave` messages. */
  get hasUnsaved(): boolean {
    return this.afterSave.length > 0 || this.needsWrite;
  }

  /**
   * The index of the first committed configuration change beyond the persisted commit index, or 0. If it were applied
   * now, a crash would revert members to the old configuration, which may never have a quorum again.
   */
  private firstUnsavedConfIndex(): number {
    const { log } = this;
    for (let index = Math.max(log.applied, this.durableCommit) + 1; index <= log.committed; index++)
      if (log.entries[index - log.offset - 1]?.kind === EntryKind.ConfChange) return index;
    return 0;
  }

  /** Whether a disk write is needed. The commit index can be relearned, so it counts only for a conf change. */
  private get needsWrite(): boolean {
    return (
      this.log.handedOver < this.log.lastIndex ||
      this.unsavedSnapshot !== undefined ||
      this.term !== this.savedState.term ||
      this.vote !== this.savedState.vote ||
      this.firstUnsavedConfIndex() > this.savedState.commit
    );
  }

  private takeUnsaved(): Unsaved | undefined {
    if (!this.hasUnsaved) return undefined;
    const { log, hardState } = this;
    const saved = !this.needsWrite;
    const unsaved: Unsaved = {
      hardState,
      entries: log.slice(log.handedOver + 1, log.lastIndex),
      snapshot: this.unsavedSnapshot,
      saved,
      afterSave: this.afterSave,
    };
    log.handedOver = log.lastIndex;
    if (!saved) this.savedState = hardState;
    this.unsavedSnapshot = undefined;
    this.afterSave = [];
    return unsaved;
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.committed };
  }

  /** Call after applying committed entries, so that a leader can leave a joint configuration automatically. */
  applied(): void {
    if (this.role !== 'leader' || !this.conf.autoLeave || this.conf.votersOutgoing.length === 0) return;
    if (this.log.applied < this.pendingConfIndex) return;
    const change: ConfChange = { changes: [], transition: 'leave' };
    this.propose([JSON.stringify(change)], EntryKind.ConfChange);
  }

  /** Leader: whether a quorum has responded since the last quorum check. */
  get quorumActive(): boolean {
    return isQuorum(this.conf, (id) => id === this.id || (this.progress.get(id)?.recentActive ?? false));
  }
}
