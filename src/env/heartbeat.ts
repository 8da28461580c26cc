// How a component tells work from heartbeats, so that a host knows when it is idle: see docs/contributing/internals.md.
//
// Invariant: a timer is work unless it is set on `heartbeatClock` or by a `Poll`. Whatever a heartbeat is going to do
// about the present state must be visible as work until then.

import { monotonic } from '../lib/async/date-steps.ts';
import type { Cancel, Clock } from './clock.ts';

/** Sets timers that are not work. Its `monotonic` time leaves out skips, so a watchdog measures silence on it. */
export const heartbeatClock = (clock: Clock): Clock => clock.heartbeats ?? clock;

/** Within this time after a fault, heartbeats have noticed it and turned it into work. */
export const noticeMs = 30_000;
/** Shorter than any stretch that a simulation skips. */
const expectationStepMs = 5000;

/** Counts as work from now on, for a change that only a heartbeat will notice. No heartbeat is skipped meanwhile. */
export function expectWork(clock: Pick<Clock, 'after'>, milliseconds = noticeMs): Cancel {
  let cancel: Cancel;
  function step(remaining: number): void {
    cancel = clock.after(Math.min(remaining, expectationStepMs), () => {
      if (remaining > expectationStepMs) step(remaining - expectationStepMs);
    });
  }
  step(milliseconds);
  return () => cancel();
}

/**
 * A timer that is work only while its owner has something pending. Unlike other heartbeats, it is not postponed by a
 * skip: if it falls due during one, it fires right after it.
 */
export class Poll {
  readonly #clock: Clock;
  readonly #callback: () => void;
  #isWork = false;
  /** In monotonic time. */
  #due: number | undefined;
  #disarm: Cancel | undefined;

  constructor(clock: Clock, callback: () => void) {
    this.#clock = clock;
    this.#callback = callback;
  }

  /** Calls back once after this delay, instead of when it was due. */
  schedule(milliseconds: number): void {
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
    const heartbeats = this.#isWork ? undefined : this.#clock.heartbeats;
    const cancel = (heartbeats ?? this.#clock).after(milliseconds, () => {
      this.cancel();
      this.#callback();
    });
    const unsubscribe = heartbeats?.onSkip?.(() => this.#rearm());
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
