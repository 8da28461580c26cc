// The retry delay of a failed key: the maximum of a per-item exponential backoff (5 ms to 1000 s) and an overall token
// bucket (10 per second, burst 100). Upstream: client-go util/workqueue DefaultTypedControllerRateLimiter.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';

export interface RateLimiter {
  /** Records a failure, and returns the delay in ms. */
  when(key: string): number;
  /** Resets the key's backoff after a success. */
  forget(key: string): void;
  /** Failures since the last forget. */
  numRequeues(key: string): number;
}

export function exponentialRateLimiter(baseMs = 5, maxMs = 1_000_000): RateLimiter {
  const failures = new Map<string, number>();
  return {
    when(key) {
      const count = failures.get(key) ?? 0;
      failures.set(key, count + 1);
      return Math.min(maxMs, baseMs * 2 ** count);
    },
    forget: (key) => void failures.delete(key),
    numRequeues: (key) => failures.get(key) ?? 0,
  };
}

const tokensPerSecond = 10;
const burst = 100;

export function defaultControllerRateLimiter(clock: Clock): RateLimiter {
  const perItem = exponentialRateLimiter();
  let tokens = burst;
  let filledAt = monotonic(clock);
  /** Takes a token from the bucket that all keys share, and returns the ms until it is available. */
  const reserve = () => {
    const now = monotonic(clock);
    tokens = Math.min(burst, tokens + ((now - filledAt) / 1000) * tokensPerSecond) - 1;
    filledAt = now;
    return tokens >= 0 ? 0 : (-tokens / tokensPerSecond) * 1000;
  };
  return { ...perItem, when: (key) => Math.max(perItem.when(key), reserve()) };
}
