// The cluster's clock, which can be paused, scaled or simulated. All elections, expiries and timeouts must use it. A
// paused clock fires no timers.

import type { Cancel, Clock } from '../lib/async/clock.ts';

export { type Cancel, type Clock, type HeartbeatClock, sleep, timeoutSignal } from '../lib/async/clock.ts';

/** Calls `callback` every `milliseconds` of cluster time, first after one period, until cancelled. */
export function every(clock: Clock, milliseconds: number, callback: () => void): Cancel {
  let cancelled = false;
  let cancel = clock.after(milliseconds, tick);
  function tick() {
    if (cancelled) return;
    cancel = clock.after(milliseconds, tick);
    callback();
  }
  return () => {
    cancelled = true;
    cancel();
  };
}

let lastPrinted = { second: Number.NaN, text: '' };

/** Cluster time as metav1.Time prints it: RFC 3339, whole seconds, UTC ("2026-11-21T09:30:00Z"). */
export function rfc3339(milliseconds: number): string {
  const second = Math.floor(milliseconds / 1000);
  if (second !== lastPrinted.second)
    lastPrinted = { second, text: `${new Date(milliseconds).toISOString().slice(0, 19)}Z` };
  return lastPrinted.text;
}
