// Timeouts for clients that wait for pods. They are paused while emulation slows the start of those pods
// (docs/learning/time.md).

import { abortable } from '../../../base/lib/async/abortable.ts';
import { type Clock, timeoutSignal } from '../../../base/lib/async/clock.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import { slowStartDelay } from '../emulation.ts';
import type { Pod } from '../generated/types.ts';

/** A timeout must still expire if the API server does not respond. */
const listTimeoutMs = 3000;
const minExtensionMs = 1000;

/**
 * A clock whose timers, when due, call `listPods` and are extended by the time that the pods spent starting slowly. If
 * the call fails, the timer fires.
 */
export function slowStartClock(
  clock: Clock,
  listPods: (signal: AbortSignal) => Promise<Iterable<Pod>>,
  onExtend?: () => void,
): Clock {
  return {
    now: () => clock.now(),
    timeSync: clock.timeSync,
    after(milliseconds, callback) {
      let since = clock.now();
      let cancelled = false;
      let cancel = clock.after(milliseconds, expire);
      async function expire() {
        const now = instantOf(clock);
        const limit = timeoutSignal(clock, listTimeoutMs);
        cancel = limit.cancel;
        // If the pods cannot be listed, the timer is not extended.
        const pods = await abortable(listPods(limit.signal), limit.signal).catch(() => []);
        limit.cancel();
        if (cancelled) return;
        const delay = slowStartDelay(pods, since, now);
        if (delay <= 0) return callback();
        since = now.date;
        cancel = clock.after(Math.max(delay, minExtensionMs), expire);
        onExtend?.();
      }
      return () => {
        cancelled = true;
        cancel();
      };
    },
  };
}
