// The leader's replication progress and flow control for one follower. The states are:
// - probe: the match index is unknown, so one append is sent at a time.
// - replicate: appends are pipelined, with at most `maxInflight` unacknowledged.
// - snapshot: appends are paused until the follower has installed a snapshot.

const maxInflight = 256;

export class Progress {
  /** Highest index known to be on the follower's disk. */
  match = 0;
  /** Next index to send. */
  next: number;
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** Whether a probe is in flight. */
  probeSent = false;
  pendingSnapshot = 0;
  /** Whether the follower has responded since the last quorum check. */
  recentActive = false;
  /** Heartbeat responses without progress while an append or snapshot was in flight. */
  stale = 0;
  /** When the latest acknowledged heartbeat was sent, on the leader's clock. */
  acknowledgedAt = -Infinity;
  /** The last index of each unacknowledged append. */
  inflight: number[] = [];

  constructor(next: number) {
    this.next = next;
  }

  get paused(): boolean {
    if (this.state === 'probe') return this.probeSent;
    if (this.state === 'snapshot') return true;
    return this.inflight.length >= maxInflight;
  }

  become(state: 'probe' | 'replicate' | 'snapshot'): void {
    const pending = this.pendingSnapshot;
    this.probeSent = false;
    this.inflight = [];
    this.pendingSnapshot = 0;
    if (state === 'probe') this.next = this.state === 'snapshot' ? Math.max(this.match, pending) + 1 : this.match + 1;
    if (state === 'replicate') this.next = this.match + 1;
    this.state = state;
  }

  /** Records an acknowledgement up to `index`. Returns whether the match index advanced. */
  update(index: number): boolean {
    const advanced = index > this.match;
    if (advanced) {
      this.match = index;
      this.probeSent = false;
      this.stale = 0;
    }
    this.next = Math.max(this.next, index + 1);
    return advanced;
  }

  /** Lowers `next` after a rejected append; the logs may match at `hint`. Returns false for a stale rejection. */
  decrease(rejected: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      return true;
    }
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.probeSent = false;
    return true;
  }

  /** Releases the in-flight appends up to `index`. */
  freeTo(index: number): void {
    let n = 0;
    while (n < this.inflight.length && (this.inflight[n] as number) <= index) n++;
    if (n > 0) this.inflight.splice(0, n);
  }
}
