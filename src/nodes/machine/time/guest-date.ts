// Keeps a guest's date with the cluster's.

import type { Clock } from '../../../base/env/clock.ts';
import type { Agent } from '../agent.ts';

/** Sets CLOCK_REALTIME, which leaves the guest's monotonic clock and its sleeps alone. */
export function setGuestDate(agent: Agent, clock: Clock): void {
  // Rejects only if the machine has stopped.
  agent.batch(['clock', String(Math.floor(clock.now()))]).catch(() => {});
}
