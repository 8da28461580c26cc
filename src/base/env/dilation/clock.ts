// Dilated time: real time, minus the time in which the computer could not keep up with the page's cluster. The clocks
// of its processes and guests are all derived from it, so they slow down together. See docs/learning/time.md.

import type { Cancel, Clock } from '../clock.ts';
import { type ClockSetting, realClock, realNow, ScaledClock } from '../scaled-clock.ts';

/** The governor's setting of dilated time. */
export interface Tick extends ClockSetting {
  /** The sender's `realNow() - Date.now()`. It differs between threads that started before and after a sleep. */
  drift: number;
}

export class DilatedClock implements Clock {
  #clock: ScaledClock | undefined;
  #setting: ClockSetting | undefined;

  now(): number {
    return (this.#clock ?? realClock).now();
  }

  after(milliseconds: number, callback: () => void): Cancel {
    return (this.#clock ?? realClock).after(milliseconds, callback);
  }

  /** Dilated ms per real one. */
  get rate(): number {
    return this.#setting?.rate ?? 1;
  }

  /** Whether it stands still until the next setting. */
  get hasExpired(): boolean {
    return realNow() > (this.#setting?.until ?? Number.POSITIVE_INFINITY);
  }

  /** The clock shows real time until the first setting, which may therefore move it backwards. */
  set(setting: ClockSetting): void {
    this.#setting = setting;
    if (this.#clock) this.#clock.set(setting);
    else this.#clock = new ScaledClock(setting);
  }
}

/**
 * This thread's dilated time. Use it for any timeout that waits for the cluster. It runs while the cluster is paused,
 * and is real time wherever no governor sets it, as under Node.
 */
export const dilatedClock = new DilatedClock();
