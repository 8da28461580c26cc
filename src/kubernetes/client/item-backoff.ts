// Per-key exponential backoff for container restarts, image pulls and failed daemon pods. Upstream: client-go
// util/flowcontrol Backoff.
// Invariant: the delay doubles from `initial` to `max`, and resets after 2 x max without a failure. Times are cluster
// ms.

import type { Clock } from '../../base/env/clock.ts';
import { since } from '../../base/lib/async/date-steps.ts';

interface Entry {
  backoff: number;
  lastUpdate: number;
}

export class ItemBackoff {
  private readonly clock: Clock;
  private readonly initial: number;
  private readonly max: number;
  private readonly entries = new Map<string, Entry>();

  constructor(clock: Clock, initial = 10_000, max = 300_000) {
    this.clock = clock;
    this.initial = initial;
    this.max = max;
  }

  /** The current backoff in ms, or 0 before the first failure. */
  get(id: string): number {
    return this.entries.get(id)?.backoff ?? 0;
  }

  /** Records a failure or new attempt at `eventTime` and increases the backoff. */
  next(id: string, eventTime: number): void {
    const entry = this.entries.get(id);
    const backoff = !entry || this.expired(eventTime, entry) ? this.initial : Math.min(entry.backoff * 2, this.max);
    this.entries.set(id, { backoff, lastUpdate: this.clock.now() });
  }

  /** The remaining backoff in ms, measured from `eventTime`. */
  remaining(id: string, eventTime: number): number {
    const entry = this.entries.get(id);
    if (!entry || this.expired(eventTime, entry)) return 0;
    return Math.max(0, entry.backoff - since(this.clock, eventTime));
  }

  /** The remaining backoff in ms, measured from the last call to `next`. */
  remainingSinceUpdate(id: string): number {
    const entry = this.entries.get(id);
    return entry ? this.remaining(id, entry.lastUpdate) : 0;
  }

  /** Milliseconds since the last call to `next`. */
  sinceUpdate(id: string): number {
    return since(this.clock, this.entries.get(id)?.lastUpdate ?? Number.NEGATIVE_INFINITY);
  }

  /** Removes a deleted object's entries, whose IDs start with `prefix`. */
  forget(prefix: string): void {
    for (const id of this.entries.keys()) if (id.startsWith(prefix)) this.entries.delete(id);
  }

  private expired(eventTime: number, entry: Entry): boolean {
    return since(this.clock, entry.lastUpdate) - since(this.clock, eventTime) > this.max * 2;
  }
}
