// Delays a process's messages by a fixed time, or indefinitely.
//
// Invariant: messages stay in order, even when the delay changes.

import { monotonic } from '../lib/async/date-steps.ts';
import type { Cancel, Clock } from './clock.ts';
import { dilatedClock } from './dilation/clock.ts';

interface Held {
  at: number;
  pass: () => void;
}

export class MessageDelay {
  readonly #clock: Clock;
  #delay = 0;
  #held: Held[] = [];
  #cancel: Cancel | undefined;

  /** `clock` must keep running while the cluster is paused. */
  constructor(clock: Clock = dilatedClock) {
    this.#clock = clock;
  }

  /** In ms. Infinity blocks all messages. */
  set(delay: number): void {
    this.#delay = delay;
    this.#release();
  }

  /** Runs `pass` after the delay, or synchronously if there is none. */
  through(pass: () => void): void {
    if (this.#delay === 0 && this.#held.length === 0) pass();
    else {
      this.#held.push({ at: monotonic(this.#clock), pass });
      if (this.#held.length === 1) this.#release();
    }
  }

  #release(): void {
    this.#cancel?.();
    const msUntilNext = () => {
      const oldest = this.#held[0];
      return oldest ? oldest.at + this.#delay - monotonic(this.#clock) : Number.POSITIVE_INFINITY;
    };
    while (msUntilNext() <= 0) this.#held.shift()?.pass();
    if (Number.isFinite(msUntilNext())) this.#cancel = this.#clock.after(msUntilNext(), () => this.#release());
  }
}
