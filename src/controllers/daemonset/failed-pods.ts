// Backoff for replacing failed daemon pods, which avoids a hot loop with a kubelet that rejects them. Starts at 1 s,
// doubles up to 15 minutes and resets after 30. Upstream: flowcontrol.Backoff in the daemon controller.

import type { Clock } from '../../env/clock.ts';

const initialMs = 1000;
const maxMs = 15 * 60_000;

export class FailedPodsBackoff {
  readonly #clock: Clock;
  readonly #waits = new Map<string, { since: number; waitMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The remaining backoff in ms. Returns 0 if the pod may be replaced now, which starts the next backoff period. */
  next(place: string): number {
    const now = this.#clock.now();
    const last = this.#waits.get(place);
    const left = last ? last.since + last.waitMs - now : 0;
    if (left > 0) return left;
    const forgotten = !last || now - last.since > 2 * maxMs;
    this.#waits.set(place, { since: now, waitMs: forgotten ? initialMs : Math.min(maxMs, 2 * last.waitMs) });
    return 0;
  }

  /** Clears the entries of a deleted DaemonSet. */
  forget(prefix: string): void {
    for (const place of this.#waits.keys()) if (place.startsWith(prefix)) this.#waits.delete(place);
  }
}
