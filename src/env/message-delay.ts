// Delays a process's messages by a fixed time, or indefinitely.
//
// Invariant: messages stay in order, even when the delay changes.

interface Held {
  at: number;
  pass: () => void;
}

export class MessageDelay {
  #delay = 0;
  #held: Held[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** In real ms. Infinity blocks all messages. */
  set(delay: number): void {
    this.#delay = delay;
    this.#release();
  }

  /** Runs `pass` after the delay, or synchronously if there is none. */
  through(pass: () => void): void {
    if (this.#delay === 0 && this.#held.length === 0) pass();
    else {
      this.#held.push({ at: performance.now(), pass });
      if (this.#held.length === 1) this.#release();
    }
  }

  #release(): void {
    clearTimeout(this.#timer);
    const due = () => (this.#held[0]?.at ?? Number.POSITIVE_INFINITY) + this.#delay - performance.now();
    while (due() <= 0) this.#held.shift()?.pass();
    if (Number.isFinite(due())) this.#timer = setTimeout(() => this.#release(), Math.ceil(due()));
  }
}
