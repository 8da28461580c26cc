// Batches Raft ticks at which no timer can fire, because wakeups dominate an idle member's CPU use.
//
// Invariants: no tick is early; none is overdue after `catchUp`; a stalled thread gets only the ticks it planned.

import type { Cancel } from '../../../base/env/clock.ts';

export interface TickerHost {
  /** Ms on the member's own clock. */
  now(): number;
  after(milliseconds: number, callback: () => void): Cancel;
  /** Ticks until the next one that must be on time; at least 1. */
  slack(): number;
  tick(): void;
}

export class Ticker {
  readonly #host: TickerHost;
  readonly #period: number;
  /** When the last delivered tick was due. */
  #last: number;
  #planned = 0;
  #cancel: Cancel = () => {};
  #stopped = false;

  /** Starts at once. `period`: ms. */
  constructor(host: TickerHost, period: number) {
    this.#host = host;
    this.#period = period;
    this.#last = host.now();
    this.#sleep();
  }

  /** Ticks that are due but undelivered. */
  get owed(): number {
    return Math.min(Math.floor((this.#host.now() - this.#last) / this.#period), this.#planned);
  }

  /** Call before passing Raft a message that may reset its timers. */
  catchUp(): void {
    const { owed } = this;
    if (owed > 0) this.#give(owed);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel();
  }

  #give(ticks: number): void {
    this.#cancel();
    this.#last = ticks === this.#planned ? this.#host.now() : this.#last + ticks * this.#period;
    for (let given = 0; given < ticks && !this.#stopped; given++) this.#host.tick();
    if (!this.#stopped) this.#sleep();
  }

  #sleep(): void {
    this.#planned = this.#host.slack();
    const due = this.#last + this.#planned * this.#period;
    this.#cancel = this.#host.after(due - this.#host.now(), () => this.#give(this.#planned));
  }
}
