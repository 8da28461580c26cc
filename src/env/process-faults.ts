// Faults that can be injected into a running process.

import { monotonic } from '../lib/async/date-steps.ts';
import type { ClockSetting, ScaledClock } from './scaled-clock.ts';

export interface ProcessFaults {
  /** As after SIGSTOP: its clock stops, and messages to it are queued. */
  frozen?: boolean;
  /** Latency added to everything it sends and receives, in dilated ms. */
  delay?: number;
  /** Fraction of channel messages lost in each direction, 0 to 1. HTTP is unaffected, as TCP would retransmit. */
  loss?: number;
  /** How far its clock is ahead, in ms. Clocks never go back: when skew is removed, it waits for the others. */
  skew?: number;
  /** Writes to its disk fail. */
  diskFull?: boolean;
}

/** How long a process's messages are held, in ms. */
export const delayOf = ({ frozen, delay = 0 }: ProcessFaults): number => (frozen ? Number.POSITIVE_INFINITY : delay);

/** Makes a process's clock follow the cluster's setting, frozen or skewed as its faults require. */
export function setFaultyClock(clock: ScaledClock, setting: ClockSetting, { frozen, skew = 0 }: ProcessFaults): void {
  if (frozen) clock.set({ ...setting, cluster: monotonic(clock), rate: 0 });
  else clock.set({ ...setting, cluster: setting.cluster + skew });
}
