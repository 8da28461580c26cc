// Linearizable reads. A read waits for a ReadIndex request, then for the leader to confirm an index, then for this member
// to apply that index. Upstream: linearizableReadLoop in etcdserver/v3_server.go.

import type { EtcdError } from '../client/types.ts';
import { etcdError } from '../errors.ts';
import type { Raft } from '../raft/raft.ts';

export interface PendingRead {
  deadline: number;
  done(error?: EtcdError): void;
}

export class ReadQueue {
  private readonly raft: Pick<Raft, 'readIndex'>;
  private readonly nextId: () => string;
  private waiting: PendingRead[] = [];
  /** By the context of their ReadIndex request. */
  private readonly requested = new Map<string, PendingRead[]>();
  private confirmed: { index: number; reads: PendingRead[] }[] = [];

  constructor(raft: Pick<Raft, 'readIndex'>, nextId: () => string) {
    this.raft = raft;
    this.nextId = nextId;
  }

  add(read: PendingRead): void {
    this.waiting.push(read);
  }

  /** Batches waiting reads into one ReadIndex request. Only one is in flight at a time. */
  flush(): void {
    if (this.waiting.length === 0 || this.requested.size > 0) return;
    const context = this.nextId();
    this.requested.set(context, this.waiting);
    this.waiting = [];
    if (this.raft.readIndex(context)) return;
    this.waiting = this.requested.get(context) ?? [];
    this.requested.delete(context);
  }

  confirm(context: string, index: number): void {
    const reads = this.requested.get(context);
    this.requested.delete(context);
    if (reads) this.confirmed.push({ index, reads });
  }

  /** Responds to the reads whose index has been applied. */
  complete(applied: number): void {
    if (this.confirmed.length === 0) return;
    const ready = this.confirmed.filter((confirmed) => confirmed.index <= applied);
    if (ready.length === 0) return;
    this.confirmed = this.confirmed.filter((confirmed) => confirmed.index > applied);
    for (const { reads } of ready) for (const read of reads) read.done();
  }

  /** Makes the reads of the request in flight wait again. False if there is no such request. */
  retryRequested(): boolean {
    if (this.requested.size === 0) return false;
    this.waiting = [...[...this.requested.values()].flat(), ...this.waiting];
    this.requested.clear();
    return true;
  }

  takeAll(): PendingRead[] {
    const reads = [
      ...this.waiting,
      ...[...this.requested.values()].flat(),
      ...this.confirmed.flatMap((confirmed) => confirmed.reads),
    ];
    this.waiting = [];
    this.requested.clear();
    this.confirmed = [];
    return reads;
  }

  /** Fails the reads whose deadline has passed. */
  expire(now: number): void {
    const failIfOverdue = (read: PendingRead) => {
      if (read.deadline > now) return false;
      read.done(etcdError('timeout'));
      return true;
    };
    this.waiting = this.waiting.filter((read) => !failIfOverdue(read));
    for (const [context, reads] of this.requested) {
      const left = reads.filter((read) => !failIfOverdue(read));
      if (left.length > 0) this.requested.set(context, left);
      else this.requested.delete(context);
    }
    for (const confirmed of this.confirmed) confirmed.reads = confirmed.reads.filter((read) => !failIfOverdue(read));
  }
}
