// The retry delay of a failed key: the maximum of a per-item exponential backoff (5 ms to 1000 s) and an overall token
// bucket (10 per second, burst 100). Upstream: client-go util/workqueue DefaultTypedControllerRateLimiter.

import type { Clock } from '../../env/clock.ts';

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

/** A token bucket over all keys: `burst` at once, then `perSecond`. */
function bucketRateLimiter(clock: Clock, perSecond = 10, burst = 100): RateLimiter {
  let tokens = burst;
  let filledAt = clock.now();
  return {
    when() {
      const now = clock.now();
      tokens = Math.min(burst, tokens + ((now - filledAt) / 1000) * perSecond);
      filledAt = now;
      tokens -= 1;
      return tokens >= 0 ? 0 : (-tokens / perSecond) * 1000;
    },
    forget: () => {},
    numRequeues: () => 0,
  };
}

/** The maximum delay of several limiters. */
function maxOfRateLimiters(...limiters: RateLimiter[]): RateLimiter {
  return {
    when: (key) => Math.max(...limiters.map((limiter) => limiter.when(key))),
    forget: (key) => {
      for (const limiter of limiters) limiter.forget(key);
    },
    numRequeues: (key) => Math.max(...limiters.map((limiter) => limiter.numRequeues(key))),
  };
}

export function defaultControllerRateLimiter(clock: Clock): RateLimiter {
  return maxOfRateLimiters(exponentialRateLimiter(), bucketRateLimiter(clock));
}
