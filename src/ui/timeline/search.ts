// Searches the log incrementally, newest first, since most searches are abandoned while the user types.
// Invariant: matches are in log order and without gaps; of events added since the start, only the newest are kept.

import type { TraceEvent } from '../../base/trace/event.ts';

/** The limit on matches added after the search began. */
const maxNewMatches = 12_000;

export class Search {
  /** The newest first. */
  #older: TraceEvent[] = [];
  readonly #newer: TraceEvent[] = [];
  readonly #events: readonly TraceEvent[];
  readonly #fits: (event: TraceEvent) => boolean;
  /** The index of the oldest scanned event. */
  #at: number;

  /** @param events what the log holds, oldest first */
  constructor(events: readonly TraceEvent[], fits: (event: TraceEvent) => boolean) {
    this.#events = events;
    this.#fits = fits;
    this.#at = events.length;
  }

  /** The newest `count` matches, oldest first. */
  newest(count: number): readonly TraceEvent[] {
    const newer = this.#newer.slice(-count);
    return [...this.#older.slice(0, count - newer.length).reverse(), ...newer];
  }

  /** Adds new events. */
  add(events: readonly TraceEvent[]): void {
    for (const event of events) if (this.#fits(event)) this.#newer.push(event);
    if (this.#newer.length <= maxNewMatches) return;
    this.#newer.splice(0, this.#newer.length - maxNewMatches * 0.75);
    // Dropping matches leaves a gap, so everything older is dropped too, and the scan ends.
    this.#older = [];
    this.#at = 0;
  }

  /** Scans up to `count` older events, until there are `enough` matches in total. Returns whether it has finished. */
  look(count: number, enough: number): boolean {
    const end = Math.max(0, this.#at - count);
    const isEnough = () => this.#older.length + this.#newer.length >= enough;
    while (this.#at > end && !isEnough()) {
      const event = this.#events[--this.#at] as TraceEvent;
      if (this.#fits(event)) this.#older.push(event);
    }
    return this.#at === 0 || isEnough();
  }
}
