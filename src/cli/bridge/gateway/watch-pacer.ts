// Batches writes to watchers: at the end of the event loop turn, or later under load. With a thousand watchers, the
// fixed cost of a socket write dominates.
// Invariants: rounds run in order, with time for requests in between; the pause after a round equals its duration, up
// to `maxPauseMs`. Watches on one node or name have a separate queue, so that kubelets cannot delay controllers.

import type { Clock } from '../../../base/env/clock.ts';

const maxPauseMs = 8;
/** A shorter pause is skipped. */
const minPauseMs = 0.5;
/** A single task may exceed this. */
const maxWatchersPerRound = 128;

/** `clock` must run in real time. A `narrow` watch is one on a single node or name. */
export function createPacer(clock: Clock): (work: () => void, watchers: number, narrow: boolean) => void {
  const narrowPacer = new Pacer(clock);
  const broadPacer = new Pacer(clock);
  return (work, watchers, narrow) => (narrow ? narrowPacer : broadPacer).pace(work, watchers);
}

export class Pacer {
  readonly #clock: Clock;
  readonly #rounds: { works: (() => void)[]; watchers: number }[] = [];
  /** Whether the first round is running. */
  #running = false;
  /** When the pause after the last round ends. */
  #pauseEnd = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Schedules `work`, which writes to the given number of watchers. */
  readonly pace = (work: () => void, watchers: number): void => {
    const lastIsRunning = this.#running && this.#rounds.length === 1;
    const last = lastIsRunning ? undefined : this.#rounds.at(-1);
    if (last && last.watchers + watchers <= maxWatchersPerRound) {
      last.works.push(work);
      last.watchers += watchers;
      return;
    }
    this.#rounds.push({ works: [work], watchers });
    if (this.#rounds.length === 1) this.#schedule();
  };

  #schedule(): void {
    const pause = this.#pauseEnd - this.#clock.now();
    if (pause > minPauseMs) this.#clock.after(pause, () => this.#round());
    else setImmediate(() => this.#round());
  }

  #round(): void {
    const began = this.#clock.now();
    this.#running = true;
    for (const work of this.#rounds[0]?.works ?? []) work();
    // Responses are flushed to their sockets after this tick, and that is most of the work.
    process.nextTick(() => {
      const ended = this.#clock.now();
      this.#pauseEnd = ended + Math.min(ended - began, maxPauseMs);
      this.#running = false;
      this.#rounds.shift();
      if (this.#rounds.length > 0) this.#schedule();
    });
  }
}
