// A clock in a simulation, which can be stopped and set ahead: that of the cluster, or of one process.
//
// Invariants: it never shows an earlier time than it has shown; a stopped clock has no timers in the simulation's heap,
// so it costs nothing however long it stands; timers that fall due together fire in the order of their due times.

import type { Cancel, Clock } from '../clock.ts';
import type { TimerKind } from '../timer-heap.ts';

export interface BaseClock extends Clock {
  after(milliseconds: number, callback: () => void, kind?: TimerKind): Cancel;
}

interface Timer {
  due: number;
  callback: () => void;
  kind: TimerKind | undefined;
  /** Removes it from the simulation's heap. */
  disarm?: Cancel | undefined;
}

export class SimulatedClock implements Clock {
  readonly #base: BaseClock;
  readonly #timers = new Set<Timer>();
  #offset = 0;
  #stoppedAt: number | undefined;
  #latest = Number.NEGATIVE_INFINITY;

  /** `base` is the simulation's virtual time, without date steps. */
  constructor(base: BaseClock) {
    this.#base = base;
  }

  now(): number {
    this.#latest = Math.max(this.#latest, this.#stoppedAt ?? this.#base.now() + this.#offset);
    return this.#latest;
  }

  /** How long it will wait for its base, after it was set back. */
  get waitMs(): number {
    return this.#stoppedAt === undefined ? Math.max(0, this.#latest - (this.#base.now() + this.#offset)) : 0;
  }

  after(milliseconds: number, callback: () => void, kind?: TimerKind): Cancel {
    const timer: Timer = { due: this.now() + Math.max(0, milliseconds), callback, kind };
    this.#timers.add(timer);
    this.#arm(timer);
    return () => {
      this.#timers.delete(timer);
      timer.disarm?.();
    };
  }

  /** Runs `offset` ms ahead of its base. If that is earlier than it has shown, it waits for the base. */
  run(offset: number): void {
    if (this.#stoppedAt === undefined && offset === this.#offset) return;
    this.#stoppedAt = undefined;
    this.#offset = offset;
    for (const timer of [...this.#timers].sort((a, b) => a.due - b.due)) this.#arm(timer);
  }

  /** Stands still at `time`, or where it is. */
  stop(time = this.now()): void {
    this.#stoppedAt = time;
    for (const timer of this.#timers) timer.disarm?.();
  }

  #arm(timer: Timer): void {
    timer.disarm?.();
    if (this.#stoppedAt !== undefined) return;
    const fire = () => {
      this.#timers.delete(timer);
      // Rounding may leave the base a fraction short.
      this.#latest = Math.max(this.#latest, timer.due);
      timer.callback();
    };
    timer.disarm = this.#base.after(timer.due - this.#offset - this.#base.now(), fire, timer.kind);
  }
}
