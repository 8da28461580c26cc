// A member's own clock. It follows the time of heartbeats, at a rate that a fault can change.

import type { Clock } from '../../../base/env/clock.ts';
import { heartbeatClock } from '../../../base/env/heartbeat.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';

export class LocalClock {
  readonly #clock: Clock;
  /** Its reading at cluster time `since`, when the rate was last set. */
  #origin = { reading: 0, since: 0, rate: 1 };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  now(): number {
    const { reading, since, rate } = this.#origin;
    return reading + (monotonic(heartbeatClock(this.#clock)) - since) * rate;
  }

  /** How fast it runs compared with the cluster's clock. */
  get rate(): number {
    return this.#origin.rate;
  }

  setRate(rate: number): void {
    this.#origin = { reading: this.now(), since: monotonic(heartbeatClock(this.#clock)), rate };
  }
}
