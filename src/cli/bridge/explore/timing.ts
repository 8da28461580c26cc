// How long a command must be silent before it counts as at rest. All these times are in idle ms (real-pace.ts).

const minStartMs = 30_000;
/** Several polls, which may each miss a short computation. */
const minSilenceMs = 100;

/** It is shared by all runs of a command, and learns from those without faults. */
export class Timing {
  /** The longest pause that is expected in the program's work. */
  readonly quietMs: number;
  /** The paths that the program watches once it has started. */
  watches: ReadonlySet<string> = new Set();
  #longestPauseMs = 0;

  constructor(quietMs: number) {
    this.quietMs = quietMs;
  }

  /** If there is a sign of work to come, such as a state that differs. The program may be backing off. */
  get backoffMs(): number {
    return 10 * this.quietMs;
  }

  /** For the first request of a process. */
  get startMs(): number {
    return Math.max(minStartMs, this.backoffMs);
  }

  /** A cluster that still changes after this long never settles. */
  get settleMs(): number {
    return 30 * this.quietMs;
  }

  /** If there is no sign of work to come. A run without faults has no state to compare with, so it waits longer. */
  usualMs(isReference: boolean): number {
    return Math.max(minSilenceMs, isReference ? this.quietMs : this.quietMs / 8, 2 * this.#longestPauseMs);
  }

  /** The program has changed something after this much silence. */
  learnPause(ms: number): void {
    this.#longestPauseMs = Math.max(this.#longestPauseMs, Math.min(ms, this.quietMs));
  }
}
