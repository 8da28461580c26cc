// The Ready loop between Raft and the state machine: propose, persist, send, apply and respond. It is synchronous, with
// callbacks for I/O, so that the same code runs in a worker and step by step in the simulation.
//
// One disk write is in flight at a time, and proposals that arrive meanwhile form the next record (group commit). The
// leader replicates a batch while writing it.
//
// Invariants: a request succeeds only after a quorum has persisted its command and this member has applied it. Commands
// are applied once, in log order.

import type { EtcdError } from '../client/types.ts';
import { etcdError } from '../errors.ts';
import type { WatchHub } from '../mvcc/watch-hub.ts';
import type { Raft } from '../raft/raft.ts';
import { type ConfChange, type Entry, EntryKind, type Message, type Snapshot, type Unsaved } from '../raft/types.ts';
import type { Command } from './commands.ts';
import { type PendingRead, ReadQueue } from './read-queue.ts';
import { loadSnapshot, type StateHead } from './snapshot.ts';
import type { Outcome, State } from './state.ts';

export interface ReplicaHost {
  now(): number;
  send(message: Message): void;
  /** Persists in call order. Must call `done` asynchronously. */
  save(unsaved: Unsaved, done: () => void): void;
  /** Runs `work`, either deferred or synchronously. */
  soon(work: () => void): void;
  /** Called before a configuration change is applied. */
  confChanging(change: ConfChange): void;
  /** A batch was applied, or role, term or leader changed. */
  changed(): void;
}

/** A snapshot whose chunks are all in memory. */
export interface SnapshotData {
  head: StateHead;
  chunks: string[];
}

export interface ReplicaOptions {
  tag: string;
  timeout: number;
}

interface Pending {
  command: Command | undefined;
  deadline: number;
  done(outcome: Outcome | { error: EtcdError }): void;
}

interface Proposal {
  id: string;
  data: string;
  kind: EntryKind;
  /** If set, the proposal is rejected unless this member is the leader of that term. */
  term?: number;
}

/** Maximum proposals per append, and pending commands before tooManyRequests. */
const maxBatch = 4096;
const maxPending = 20_000;
/** The minimum number of forwarded proposal IDs retained for deduplication. */
const maxTaken = 50_000;

/** A configuration entry's change as it was proposed, and the ID of the request. */
export function readConfChange({ data }: Entry): { id: string | undefined; change: ConfChange } {
  const change = JSON.parse(data) as ConfChange;
  const { id, context = '{}' } = JSON.parse(change.context ?? '{}') as { id?: string; context?: string };
  return { id, change: { ...change, context } };
}

export class Replica {
  readonly raft: Raft;
  readonly state: State;
  private readonly hub: WatchHub;
  private readonly host: ReplicaHost;
  private readonly tag: string;
  /** The request timeout in ms (etcd: 5 s plus two election timeouts). */
  private readonly timeout: number;
  private counter = 0;
  /** A disk write is in progress. */
  writing = false;
  /** The last index that the write in progress leaves untouched. Undefined if it replaces the log. */
  private beforeWrite: number | undefined;
  /** While set, proposals fail with this error. */
  refusal: EtcdError | undefined;
  private scheduled = false;
  private stopped = false;

  /** Proposals not yet in the log. */
  private queue: Proposal[] = [];
  private readonly pending = new Map<string, Pending>();
  /** The IDs of the forwarded proposals accepted in `term`, in two generations, so that the older can be dropped. */
  private taken = { term: 0, newer: new Set<string>(), older: new Set<string>() };
  private readonly reads: ReadQueue;
  /** The role, term and leader that the host was last notified of. */
  private notifiedRole = '';
  /** The state machine's applied index. `raft.log.applied` runs ahead of it while a batch or snapshot is pending. */
  applied: number;

  constructor(raft: Raft, state: State, hub: WatchHub, host: ReplicaHost, options: ReplicaOptions) {
    this.raft = raft;
    this.state = state;
    this.hub = hub;
    this.host = host;
    this.tag = options.tag;
    this.timeout = options.timeout;
    this.applied = raft.log.applied;
    this.reads = new ReadQueue(raft, () => this.nextId());
  }

  /** Replicates and applies a command. After a timeout, it may still be applied. */
  propose(command: Command, done: Pending['done']): void {
    this.enqueue(command, done);
  }

  /** Like `propose`, but never forwarded: a queued command is rejected if this member loses leadership. */
  proposeAsLeader(command: Command, done: Pending['done']): void {
    if (this.raft.role !== 'leader') done({ error: etcdError('notLeader') });
    else this.enqueue(command, done, this.raft.term);
  }

  private enqueue(command: Command, done: Pending['done'], term?: number): void {
    if (this.refusal || this.pending.size >= maxPending) {
      done({ error: this.refusal ?? etcdError('tooManyRequests') });
      return;
    }
    const id = this.nextId();
    this.pending.set(id, { command, deadline: this.host.now() + this.timeout, done });
    const proposal: Proposal = {
      id,
      data: `${id} ${JSON.stringify(command)}`,
      kind: EntryKind.Normal,
    };
    if (term !== undefined) proposal.term = term;
    this.queue.push(proposal);
    this.schedule();
  }

  /** Calls `done` once the change is applied. It was checked against this leader's state, so it is never forwarded. */
  proposeConfChange(change: ConfChange, done: Pending['done']): void {
    const id = this.nextId();
    this.pending.set(id, { command: undefined, deadline: this.host.now() + this.timeout, done });
    const context = JSON.stringify({ id, context: change.context });
    this.queue.push({
      id,
      data: JSON.stringify({ ...change, context }),
      kind: EntryKind.ConfChange,
      term: this.raft.term,
    });
    this.schedule();
  }

  /** Calls `done` when everything committed before the call is applied here. */
  readIndex(done: PendingRead['done']): void {
    this.reads.add({ deadline: this.host.now() + this.timeout, done });
    this.schedule();
  }

  receive(message: Message): void {
    if (this.stopped) return;
    if (message.type === 'prop') {
      this.takeForwarded(message);
      return;
    }
    this.raft.time = this.host.now();
    this.raft.step(message);
    this.drain();
  }

  /**
   * Deduplicates proposals forwarded by followers, since the network may repeat or delay them. A proposal is valid only
   * in the term in which it was sent. That term has a single leader process, which tracks the IDs it accepted.
   */
  private takeForwarded(message: Message): void {
    const { raft } = this;
    if (raft.role !== 'leader' || message.logTerm !== raft.term) return;
    if (this.taken.term !== raft.term) this.taken = { term: raft.term, newer: new Set(), older: new Set() };
    for (const { data, kind } of message.entries ?? []) {
      const id = kind === EntryKind.Normal ? data.slice(0, data.indexOf(' ')) : data;
      if (this.taken.newer.has(id) || this.taken.older.has(id)) continue;
      this.taken.newer.add(id);
      this.queue.push({ id: '', data, kind });
    }
    if (this.taken.newer.size > maxTaken) this.taken = { term: raft.term, newer: new Set(), older: this.taken.newer };
    this.schedule();
  }

  tick(): void {
    if (this.stopped) return;
    this.raft.time = this.host.now();
    this.raft.tick();
    this.expire();
    this.drain();
  }

  /** Stops the replica and fails all pending requests. */
  stop(): void {
    if (this.stopped) return;
    this.stopped = true;
    const error = etcdError('stopped');
    this.abandonWrites(error);
    for (const read of this.takeAllReads()) read.done(error);
  }

  /** Rejects the proposals that are not in the log yet, and later ones until `refusal` is cleared. */
  refuseWrites(error: EtcdError): void {
    this.refusal = error;
    for (const { id } of this.queue.splice(0)) this.refuse(id, error);
  }

  /** Responds to the proposals in the log, which may still be applied. */
  abandonWrites(error: EtcdError): void {
    for (const pending of this.pending.values()) pending.done({ error });
    this.pending.clear();
  }

  /** The index, term and configuration of the applied state. */
  get appliedPoint() {
    const { raft, applied } = this;
    return { index: applied, term: raft.log.termAt(applied) ?? 0, conf: raft.conf };
  }

  /** The last index of the log that is on disk. Undefined while a leader's snapshot is being installed. */
  get durableIndex(): number | undefined {
    const { handedOver } = this.raft.log;
    if (this.raft.hasUnsavedSnapshot) return undefined;
    if (!this.writing) return handedOver;
    return this.beforeWrite === undefined ? undefined : Math.min(handedOver, this.beforeWrite);
  }

  takeAllReads(): PendingRead[] {
    return this.reads.takeAll();
  }

  /** A request ID that is unique in the cluster. */
  private nextId(): string {
    return `${this.tag}.${++this.counter}`;
  }

  private schedule(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    this.host.soon(() => {
      this.scheduled = false;
      this.drain();
    });
  }

  /** Runs the Ready loop until no work is left. */
  drain(): void {
    this.raft.time = this.host.now();
    let busy = true;
    while (busy && !this.stopped) {
      this.flushProposals();
      this.reads.flush();
      const { messages, unsaved, committed, reads } = this.raft.ready(!this.writing);
      for (const message of messages) this.host.send(message);
      if (unsaved) this.write(unsaved);
      if (committed.length > 0) this.apply(committed);
      for (const { context, index } of reads) this.reads.confirm(context, index);
      // Not `raft.log.applied`, which is ahead while a snapshot is pending.
      this.reads.complete(this.applied);
      busy = unsaved !== undefined || committed.length > 0 || messages.length > 0 || reads.length > 0;
    }
    this.noticeLeader();
  }

  private flushProposals(): void {
    if (this.queue.length === 0) return;
    const { raft } = this;
    if (raft.role === 'leader' && this.writing) return;
    for (const { id, term } of this.queue)
      if (term !== undefined && (raft.role !== 'leader' || raft.term !== term)) this.refuse(id);
    while (this.queue.length > 0) {
      const kind = (this.queue[0] as { kind: EntryKind }).kind;
      // Commands are batched. A configuration change is proposed alone.
      const limit = kind === EntryKind.Normal ? maxBatch : 1;
      let end = 1;
      while (end < limit && this.queue[end]?.kind === kind) end++;
      const batch = this.queue.slice(0, end).map((item) => item.data);
      if (!this.raft.propose(batch, kind)) return;
      this.queue.splice(0, end);
    }
  }

  private refuse(id: string, error = etcdError('leaderChanged')): void {
    const pending = this.pending.get(id);
    this.pending.delete(id);
    this.queue = this.queue.filter((proposal) => proposal.id !== id);
    pending?.done({ error });
  }

  private write(unsaved: Unsaved): void {
    if (unsaved.saved) {
      // No write is in progress here, so all earlier state is durable.
      this.sendAfterSave(unsaved);
      return;
    }
    this.writing = true;
    this.beforeWrite = unsaved.snapshot ? undefined : (unsaved.entries[0]?.index ?? Infinity) - 1;
    if (unsaved.snapshot) this.load(unsaved.snapshot);
    this.host.save(unsaved, () => {
      this.writing = false;
      if (this.stopped) return;
      this.sendAfterSave(unsaved);
      this.drain();
    });
  }

  private sendAfterSave({ afterSave }: Unsaved): void {
    for (const message of afterSave) {
      if (message.to === this.raft.id) this.raft.step(message);
      else this.host.send(message);
    }
  }

  private load(snapshot: Snapshot): void {
    const data = snapshot.data as SnapshotData;
    loadSnapshot(this.state, data.head, data.chunks);
    this.applied = snapshot.index;
    this.hub.reset();
  }

  private apply(entries: Entry[]): void {
    let from = this.state.store.currentRevision + 1;
    const callbacks: (() => void)[] = [];
    for (const entry of entries) {
      this.applied = entry.index;
      if (entry.data === '') continue;
      if (entry.kind === EntryKind.ConfChange) this.applyConfChange(entry, callbacks);
      else from = this.applyCommand(entry.data, from, callbacks);
    }
    this.raft.applied();
    this.hub.notify(from);
    for (const callback of callbacks) callback();
    this.host.changed();
  }

  /** Takes and returns the first revision that watchers have not been notified of. */
  private applyCommand(data: string, from: number, callbacks: (() => void)[]): number {
    const space = data.indexOf(' ');
    const id = data.slice(0, space);
    const pending = this.pending.get(id);
    const command = pending?.command ?? (JSON.parse(data.slice(space + 1)) as Command);
    let nextRevision = from;
    if (command.compaction) {
      // Notify watchers first, since the compaction may discard events of this batch.
      this.hub.notify(from);
      nextRevision = this.state.store.currentRevision + 1;
    }
    const outcome = this.state.apply(command, this.host.now());
    if (pending) {
      this.pending.delete(id);
      callbacks.push(() => pending.done(outcome));
    }
    return nextRevision;
  }

  private applyConfChange(entry: Entry, callbacks: (() => void)[]): void {
    const { id, change } = readConfChange(entry);
    this.host.confChanging(change);
    this.raft.applyConfChange(change);
    const pending = id === undefined ? undefined : this.pending.get(id);
    if (!pending || id === undefined) return;
    this.pending.delete(id);
    callbacks.push(() => pending.done({ response: {} }));
  }

  /** Notifies the host when the role, term or leader changes, and retries in-flight ReadIndex requests. */
  private noticeLeader(): void {
    const role = `${this.raft.role} ${this.raft.term} ${this.raft.leader}`;
    if (role === this.notifiedRole) return;
    this.notifiedRole = role;
    if (this.reads.retryRequested()) this.schedule();
    if (this.queue.length > 0) this.schedule();
    this.host.changed();
  }

  private expire(): void {
    const now = this.host.now();
    for (const [id, pending] of this.pending) {
      if (pending.deadline > now) break;
      this.pending.delete(id);
      const before = this.queue.length;
      this.queue = this.queue.filter((proposal) => proposal.id !== id);
      const wasStillQueued = this.queue.length < before;
      pending.done({ error: etcdError(wasStillQueued ? 'deadlineExceeded' : 'timeout') });
    }
    this.reads.expire(now);
  }
}
