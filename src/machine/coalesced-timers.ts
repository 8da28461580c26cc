// Runs many timers on one timer of the guest. Starting or cancelling a guest timer is a round trip to the agent, and
// proxies start and cancel several timeouts for each request.

import type { Cancel, Clock } from '../env/clock.ts';

export function coalesceTimers(clock: Clock): Clock {
  const timers = new Set<{ due: number; callback: () => void }>();
  /** Stays armed when the timer that it was set for is cancelled. */
  let alarm: { due: number; cancel: Cancel } | undefined;

  function arm(due: number): void {
    if (due >= (alarm?.due ?? Number.POSITIVE_INFINITY)) return;
    alarm?.cancel();
    alarm = { due, cancel: clock.after(Math.max(0, due - clock.now()), fire) };
  }

  function fire(): void {
    const now = clock.now();
    try {
      const expired = [...timers].filter(({ due }) => due <= now).sort((a, b) => a.due - b.due);
      for (const timer of expired) if (timers.delete(timer)) timer.callback();
    } finally {
      alarm = undefined;
      arm([...timers].reduce((first, { due }) => Math.min(first, due), Number.POSITIVE_INFINITY));
    }
  }

  return {
    now: () => clock.now(),
    after(milliseconds, callback) {
      const timer = { due: clock.now() + milliseconds, callback };
      timers.add(timer);
      arm(timer.due);
      return () => void timers.delete(timer);
    },
  };
}
