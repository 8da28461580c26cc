// A viewer's copy of the cluster's clock. It runs on by itself between two updates.

import type { Clock } from '../../base/env/clock.ts';
import { wallNow } from '../../base/env/scaled-clock.ts';
import type { TimeSync } from '../../base/lib/async/date-steps.ts';
import type { ClusterClock } from '../cluster.ts';
import { checkRate } from '../cluster-clock.ts';
import type { Caller, ClockState } from './protocol.ts';

export class LinkedClock implements ClusterClock {
  rate = 1;
  paused = false;
  behind = 0;
  slowdown = 1;
  slowedAt: number | undefined;
  // Nothing here has timers in cluster time.
  timeSync: TimeSync = { steps: [], onStep: () => () => {}, realDate: wallNow };
  readonly #caller: Caller;
  readonly #real: Clock;
  readonly #subscribers = new Set<() => void>();
  /** The cluster's time at our own time `at`. */
  #reading: { now: number; at: number };

  /** `real`: the wall clock. */
  constructor(caller: Caller, real: Clock) {
    this.#caller = caller;
    this.#real = real;
    this.#reading = { now: real.now(), at: real.now() };
  }

  now(): number {
    const { now, at } = this.#reading;
    if (this.paused) return now;
    const realElapsed = this.#real.now() - at;
    return now + (realElapsed * this.rate) / this.slowdown;
  }

  setRate(rate: number): void {
    checkRate(rate);
    this.#caller.send('setRate', rate);
  }

  fastForward(milliseconds: number): Promise<void> {
    return this.#caller.call('fastForward', milliseconds);
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  /** `state` is set if it has changed. */
  update(now: number, state: ClockState | undefined): void {
    this.#reading = { now, at: this.#real.now() };
    if (!state) return;
    const { steps, ...fields } = state;
    Object.assign(this, fields);
    this.timeSync = { ...this.timeSync, steps };
    for (const subscriber of this.#subscribers) subscriber();
  }
}
