// Measures concurrency and request rate between two reports, without timers. Upstream: networking/pkg/http/stats.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Stat } from './protocol.ts';

const minActiveConcurrency = 0.001;

export class RequestStats {
  readonly #clock: Clock;
  #inFlight = 0;
  #requests = 0;
  /** The integral of requests in flight over time. */
  #requestMs = 0;
  #reportedAt: number;
  #changedAt: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#reportedAt = this.#changedAt = monotonic(clock);
  }

  /** Counts a request until the returned function is called. */
  begin(): () => void {
    this.#requests++;
    this.#change(1);
    return () => this.#change(-1);
  }

  /** Returns the averages since the previous report. */
  report(): Stat {
    this.#change(0);
    const elapsed = this.#changedAt - this.#reportedAt;
    const average = elapsed > 0 ? this.#requestMs / elapsed : this.#inFlight;
    const stat = {
      // A request that is too short for the clock's resolution must still prevent scaling to zero.
      concurrency: Math.max(average, this.#requests > 0 ? minActiveConcurrency : 0),
      rps: (this.#requests * 1000) / (elapsed || 1000),
    };
    this.#requests = this.#requestMs = 0;
    this.#reportedAt = this.#changedAt;
    return stat;
  }

  #change(delta: number): void {
    const now = monotonic(this.#clock);
    this.#requestMs += this.#inFlight * (now - this.#changedAt);
    this.#changedAt = now;
    this.#inFlight += delta;
  }
}
