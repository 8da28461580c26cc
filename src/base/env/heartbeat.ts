// How a component tells work from heartbeats, so that a host knows when it is idle: see docs/contributing/internals.md.
//
// Invariant: a timer is work unless it is set on `heartbeatClock`, by `afterInBackground` or by a `Poll`. Whatever a
// heartbeat is going to do about the present state must be visible as work until then.

import { monotonic } from '../lib/async/date-steps.ts';
import type { Cancel, Clock } from './clock.ts';
import type { TimerKind } from './timer-heap.ts';

/** Sets timers that are not work. Its `monotonic` time leaves out skips, so a watchdog measures silence on it. */
export const heartbeatClock = (clock: Clock): Clock => clock.heartbeats ?? clock;

/** Sets a timer that nobody waits for, but that has an effect, and so is never skipped. */
export function afterInBackground(clock: Clock, milliseconds: number, callback: () => void): Cancel {
  const onTime = clock.heartbeats?.afterInBackground?.(milliseconds, callback);
  return onTime ?? heartbeatClock(clock).after(milliseconds, callback);
}

/** Within this time after a fault, heartbeats have noticed it and turned it into work. */
export const noticeMs = 30_000;
/** Within this time after a fault ends, each informer has ended its backoff, and each kubelet has reported since. */
export const recoveryMs = 75_000;
/** Shorter than any stretch that a simulation skips. */
const expectationStepMs = 5000;

/** Counts as work from now on, for a change that only a heartbeat will notice. No heartbeat is skipped meanwhile. */
export function expectWork(clock: Pick<Clock, 'after'>, milliseconds: number): void {
  if (milliseconds <= 0) return;
  clock.after(Math.min(milliseconds, expectationStepMs), () => expectWork(clock, milliseconds - expectationStepMs));
}

/**
 * A timer that is work only while its owner has something pending. Unlike other heartbeats, it is not postponed by a
 * skip: if it falls due during one, it fires right after it.
 */
export class Poll {
  readonly #clock: Clock;
  readonly #callback: () => void;
  #isWork = false;
  #idleKind: Exclude<TimerKind, 'work'> = 'heartbeat';
  /** In monotonic time. */
  #due: number | undefined;
  #disarm: Cancel | undefined;

  constructor(clock: Clock, callback: () => void) {
    this.#clock = clock;
    this.#callback = callback;
  }

  /** Calls back once after this delay, instead of when it was due. `idleKind` is what it is while nothing is pending. */
  schedule(milliseconds: number, idleKind: Exclude<TimerKind, 'work'> = 'heartbeat'): void {
    this.#idleKind = idleKind;
    this.#due = monotonic(this.#clock) + milliseconds;
    this.#arm(milliseconds);
  }

  /** Also applies to later calls of `schedule`. */
  setPending(isPending: boolean): void {
    if (isPending === this.#isWork) return;
    this.#isWork = isPending;
    this.#rearm();
  }

  cancel(): void {
    this.#due = undefined;
    this.#disarm?.();
    this.#disarm = undefined;
  }

  #rearm(): void {
    if (this.#due !== undefined) this.#arm(this.#due - monotonic(this.#clock));
  }

  #arm(milliseconds: number): void {
    this.#disarm?.();
    const fire = () => {
      this.cancel();
      this.#callback();
    };
    if (this.#isWork) this.#disarm = this.#clock.after(milliseconds, fire);
    else if (this.#idleKind === 'background') this.#disarm = afterInBackground(this.#clock, milliseconds, fire);
    else this.#armHeartbeat(milliseconds, fire);
  }

  #armHeartbeat(milliseconds: number, fire: () => void): void {
    const cancel = heartbeatClock(this.#clock).after(milliseconds, fire);
    const unsubscribe = this.#clock.heartbeats?.onSkip?.(() => this.#rearm());
    this.#disarm = () => {
      cancel();
      unsubscribe?.();
    };
  }
}

/** Calls back every `milliseconds`, first after one period, until the signal aborts. */
export function pollEvery(clock: Clock, milliseconds: number, signal: AbortSignal, callback: () => void): Poll {
  const poll = new Poll(clock, () => {
    poll.schedule(milliseconds);
    callback();
  });
  if (!signal.aborted) poll.schedule(milliseconds);
  signal.addEventListener('abort', () => poll.cancel(), { once: true });
  return poll;
}
