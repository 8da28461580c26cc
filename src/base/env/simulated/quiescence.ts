// Decides when a cluster has come to rest: its components have no work left, or only retry in vain.
//
// A crash loop or a blocked drain always has another timer, so the wait is divided into rounds. A round lasts until every
// timer that was pending at its start has fired. Only whole rounds without a change end the wait, and so no timer,
// however long, is cut short.

import type { Simulation } from './simulation.ts';

/** A state that lasts less than a second is not counted, so the last one is observed for this long. */
const quietMs = 2000;
const maxRounds = 2;
/** For deadlines that are reached by many short timers, such as the node controller's grace period. */
const minRoundMs = 60_000;

export class Quiescence {
  readonly #now: () => number;
  readonly #horizonMs: number;
  #horizon: number;
  #lastChange: number;
  #changes = 0;
  #rounds = 0;
  #roundEnd = Number.NEGATIVE_INFINITY;

  /** `horizonMs` is the longest wait after the last progress. */
  constructor(now: () => number, horizonMs: number) {
    this.#now = now;
    this.#horizonMs = horizonMs;
    this.#horizon = now() + horizonMs;
    this.#lastChange = now();
  }

  /** It lies in the future if a change has been announced. */
  get lastChange(): number {
    return this.#lastChange;
  }

  /** Something has changed that may lead to more, or will after `delayMs`. */
  changed(delayMs = 0): void {
    this.#changes++;
    this.#lastChange = Math.max(this.#lastChange, this.#now() + delayMs);
    this.#rounds = 0;
    this.#roundEnd = Number.NEGATIVE_INFINITY;
  }

  /** A change that cannot repeat for ever. It moves the horizon. */
  progressed(): void {
    this.#horizon = this.#now() + this.#horizonMs;
    this.changed();
  }

  /**
   * Until when to wait, if nothing changes meanwhile. The cluster is at rest once that is not in the future.
   * `pendingWork` has the ms until each timer that is work.
   */
  deadline(pendingWork: readonly number[]): number {
    const now = this.#now();
    const quietAt = Math.min(this.#lastChange + quietMs, this.#horizon);
    const waits = pendingWork.filter((ms) => now + ms <= this.#horizon);
    if (now < quietAt || waits.length === 0) return quietAt;
    if (now >= this.#roundEnd && this.#rounds < maxRounds) {
      this.#rounds++;
      this.#roundEnd = now + waits.reduce((a, b) => Math.max(a, b), minRoundMs) + quietMs;
    }
    return Math.min(this.#roundEnd, this.#horizon);
  }

  /** Runs a simulation to rest. False if `until` holds first. */
  async run(simulation: Simulation, until: () => boolean): Promise<boolean> {
    while (!until()) {
      const now = this.#now();
      const limit = this.deadline(simulation.pendingWork()) - now;
      if (limit <= 0) return true;
      const seen = this.#changes;
      const isQuiet = now >= this.#lastChange + quietMs;
      const isInterrupted = () => until() || (isQuiet && this.#changes !== seen);
      const horizon = this.#horizon - now;
      const isIdle = await simulation.runUntilIdle({ horizon, limit, until: isInterrupted, isIsolated: true });
      if (isIdle && !isQuiet) await simulation.runUntil(until, now + limit - this.#now());
    }
    return false;
  }
}
