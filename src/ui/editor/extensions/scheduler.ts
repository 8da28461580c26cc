// Runs background analysis in short slices, and holds it back while the user types.

import { pageNow, pause } from '../../state/page-time.ts';

/** In ms. */
export const typingPause = 200;
export const slice = 8;

export class Scheduler {
  #resumeAt = 0;
  #sliceEnd = 0;

  /** Call on each edit. */
  postpone(): void {
    this.#resumeAt = pageNow() + typingPause;
    this.#sliceEnd = 0;
  }

  /** Await it before each unit of work. Resolves at once while the current slice lasts. */
  async turn(): Promise<void> {
    if (pageNow() < this.#sliceEnd) return;
    do await pause(Math.max(0, this.#resumeAt - pageNow()));
    while (pageNow() < this.#resumeAt);
    this.#sliceEnd = pageNow() + slice;
  }

  /** Runs a generator to its end, unless `signal` aborts first. */
  async run(steps: Generator<void>, signal: AbortSignal): Promise<void> {
    do await this.turn();
    while (!signal.aborted && !steps.next().done);
  }
}
