// Keeps a terminating proxy serving until requests stop arriving, because its clients learn of the termination later.
// Upstream: knative.dev/pkg/network/handlers Drainer.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';

export class Drainer {
  draining = false;
  readonly #clock: Clock;
  #lastRequest = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  recordRequest(): void {
    this.#lastRequest = monotonic(this.#clock);
  }

  /** Resolves once no request has arrived for `quietMs`, counted from this call at the earliest. */
  async drain(quietMs: number, signal: AbortSignal): Promise<void> {
    this.draining = true;
    let remainingMs = quietMs;
    while (remainingMs >= 1) {
      await sleep(this.#clock, remainingMs, signal);
      remainingMs = this.#lastRequest + quietMs - monotonic(this.#clock);
    }
  }
}
