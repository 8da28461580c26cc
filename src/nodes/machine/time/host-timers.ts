// Timers in the guest's time that normally leave the guest alone. Starting or cancelling a guest timer is a round trip
// to the agent, and proxies do both several times for each request.

import type { Clock } from '../../../base/env/clock.ts';

/** Waits on the host first, and in the guest only for the time that a pause has left over. */
export function withHostTimers(guest: Clock, host: Clock): Clock {
  return {
    now: () => guest.now(),
    after(milliseconds, callback) {
      const due = guest.now() + milliseconds;
      const expire = () => {
        const remaining = due - guest.now();
        if (remaining > 0) cancel = guest.after(remaining, callback);
        else callback();
      };
      let cancel = host.after(milliseconds, expire);
      return () => cancel();
    },
  };
}
