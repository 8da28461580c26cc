// A clock over real time that can be paused and run at another rate: the clock of workers and of Node.
//
// Invariants: now() never goes back; a paused clock fires nothing; changing the rate moves no timer's cluster time,
// only when that time comes; a clock step moves no timer at all.

import { type DateStep, skippedMs, type TimeSync } from '../lib/async/date-steps.ts';
import type { Cancel, Clock, HeartbeatClock } from './clock.ts';
import { TimerHeap, type TimerKind } from './timer-heap.ts';

/** How the clock runs: its time was `cluster` when that of its base clock (ms since the epoch) was `real`. */
export interface ClockSetting {
  cluster: number;
  real: number;
  /** Cluster milliseconds per real one; 0: paused. */
  rate: number;
  /** The clock stops when its base clock reaches this time. */
  until?: number;
  /** How the date has been stepped. `cluster` does not include these steps. */
  steps?: readonly DateStep[];
}

/** Real milliseconds since the epoch, in fractions, monotonic within the process. */
export function realNow(): number {
  return performance.timeOrigin + performance.now();
}

/** Unlike `realNow`, it always includes the time that the computer slept. */
export const wallNow = (): number => Date.now();

export const realClock: Clock = {
  now: realNow,
  after(milliseconds, callback) {
    const timer = setTimeout(callback, milliseconds);
    return () => clearTimeout(timer);
  },
};

/** The longest delay that setTimeout accepts. */
const maxTimeoutMs = 0x7fffffff;

export class ScaledClock implements Clock {
  readonly timeSync: TimeSync;
  readonly heartbeats: HeartbeatClock = {
    now: () => this.#monotonic(),
    after: (milliseconds, callback) => this.#add(milliseconds, callback, 'heartbeat'),
  };
  readonly #timers = new TimerHeap();
  readonly #stepListeners = new Set<() => void>();
  readonly #maxRate: number;
  readonly #base: Clock;
  #setting: ClockSetting;
  #latest = 0;
  #skipped: number;
  #disarm: Cancel | undefined;

  /** `maxRate` caps the rate. It is 1 for etcd, whose election timeouts depend on real disk and network latency. */
  constructor(setting?: ClockSetting, maxRate = Number.POSITIVE_INFINITY, base = realClock) {
    const real = base.now();
    this.#base = base;
    this.#maxRate = maxRate;
    this.#setting = setting ?? { cluster: real, real, rate: 1 };
    this.#skipped = skippedMs(setting?.steps);
    const steps = () => this.#setting.steps ?? [];
    this.timeSync = {
      get steps() {
        return steps();
      },
      onStep: (callback) => {
        this.#stepListeners.add(callback);
        return () => this.#stepListeners.delete(callback);
      },
      realDate: wallNow,
    };
  }

  now(): number {
    return this.#monotonic() + this.#skipped;
  }

  #monotonic(): number {
    this.#latest = Math.max(this.#latest, this.#timeAt(this.#base.now()));
    return this.#latest;
  }

  #timeAt(baseTime: number): number {
    const { cluster, real, rate, until = baseTime } = this.#setting;
    return cluster + (Math.min(baseTime, until) - real) * Math.min(rate, this.#maxRate);
  }

  /** The ms until each of its timers that is not a heartbeat. */
  pendingWork(): number[] {
    const now = this.#monotonic();
    return this.#timers.workDue().map((due) => due - now);
  }

  after(milliseconds: number, callback: () => void): Cancel {
    return this.#add(milliseconds, callback, 'work');
  }

  #add(milliseconds: number, callback: () => void, kind: TimerKind): Cancel {
    const due = this.#monotonic() + Math.max(0, milliseconds);
    const cancel = this.#timers.add(due, callback, kind);
    if (this.#timers.nextDue === due) this.#arm();
    return cancel;
  }

  /** Follows a new setting from now on. */
  set(setting: ClockSetting): void {
    this.#monotonic();
    const before = this.#skipped;
    this.#setting = setting;
    this.#skipped = skippedMs(setting.steps);
    // The listeners are scheduled as timers, so that they do not run while the clock is paused.
    if (this.#skipped > before) for (const listener of this.#stepListeners) this.after(0, listener);
    this.#arm();
  }

  #arm(): void {
    this.#disarm?.();
    this.#disarm = undefined;
    const due = this.#timers.nextDue;
    const rate = Math.min(this.#setting.rate, this.#maxRate);
    if (due === undefined || rate <= 0) return;
    const { until } = this.#setting;
    // The clock stops before this timer is due. The next setting arms it again.
    if (until !== undefined && due > Math.max(this.#latest, this.#timeAt(until))) return;
    // Rounded up: hosts truncate fractions, and a timer that fires early must be set again.
    const remaining = Math.ceil((due - this.#monotonic()) / rate);
    const wait = Math.min(Math.max(0, remaining), maxTimeoutMs);
    this.#disarm = this.#base.after(wait, () => this.#fire());
  }

  #fire(): void {
    this.#disarm = undefined;
    const now = this.#monotonic();
    try {
      for (let due = this.#timers.take(now); due; due = this.#timers.take(now)) due();
    } finally {
      this.#arm();
    }
  }

  /** Cancels every timer. */
  close(): void {
    this.#timers.clear();
    this.#disarm?.();
  }
}
