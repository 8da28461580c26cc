// Faults that can be injected into a running process.

import { monotonic } from '../lib/async/date-steps.ts';
import { isObject } from '../lib/is-object.ts';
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

/** The largest value of each fault, or undefined for one that is on or off. */
const limits: Record<keyof ProcessFaults, number | undefined> = {
  frozen: undefined,
  delay: Number.MAX_SAFE_INTEGER,
  loss: 1,
  skew: Number.MAX_SAFE_INTEGER,
  diskFull: undefined,
};

/** Returns a copy. Throws an error that names the first invalid fault. */
export function readProcessFaults(given: unknown): ProcessFaults {
  if (!isObject(given)) throw new Error('process faults must be an object');
  const faults = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of faults) {
    if (!Object.hasOwn(limits, name))
      throw new Error(`unknown process fault "${name}": choose from ${Object.keys(limits).join(', ')}`);
    const max = limits[name as keyof ProcessFaults];
    const isValid = max ? typeof value === 'number' && value >= 0 && value <= max : typeof value === 'boolean';
    if (!isValid)
      throw new Error(`${name}: must be ${max ? `a number from 0${max === 1 ? ' to 1' : ''}` : 'true or false'}`);
  }
  return Object.fromEntries(faults);
}

/** How long a process's messages are held, in ms. */
export const delayOf = ({ frozen, delay = 0 }: ProcessFaults): number => (frozen ? Number.POSITIVE_INFINITY : delay);

/** Makes a process's clock follow the cluster's setting, frozen or skewed as its faults require. */
export function setFaultyClock(clock: ScaledClock, setting: ClockSetting, { frozen, skew = 0 }: ProcessFaults): void {
  if (frozen) clock.set({ ...setting, cluster: monotonic(clock), rate: 0 });
  else clock.set({ ...setting, cluster: setting.cluster + skew });
}
