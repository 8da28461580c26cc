// Exponential backoff. Upstream: k8s.io/apimachinery/pkg/util/wait Backoff and BackoffManager.

import type { Clock } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';

export interface BackoffOptions {
  initialMs: number;
  maxMs: number;
  factor: number;
  /** The maximum fraction by which a delay is extended. */
  jitter: number;
  /** The backoff resets after being unused for this long. */
  resetAfterMs: number;
}

/** Produces successive delays in milliseconds. */
export class Backoff {
  readonly #options: BackoffOptions;
  readonly #clock: Clock;
  readonly #random: Random;
  #next: number;
  #lastUsedAt = 0;

  constructor(clock: Clock, random: Random, options: BackoffOptions) {
    this.#clock = clock;
    this.#random = random;
    this.#options = options;
    this.#next = options.initialMs;
  }

  next(): number {
    const { initialMs, maxMs, factor, jitter, resetAfterMs } = this.#options;
    const now = monotonic(this.#clock);
    if (now - this.#lastUsedAt > resetAfterMs) this.#next = initialMs;
    this.#lastUsedAt = now;
    const wait = this.#next;
    this.#next = Math.min(maxMs, wait * factor);
    return jittered(this.#random, wait, jitter);
  }
}

/** Extends a delay by a random fraction of up to `factor` (wait.Jitter). */
export function jittered(random: Random, milliseconds: number, factor: number): number {
  return milliseconds + random.next() * factor * milliseconds;
}
