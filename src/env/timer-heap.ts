// A heap of timers, ordered by due time and then by creation. Every clock is built on it.
// Heartbeats are kept apart, so that it knows when the next work is due.

import { fixHeap } from '../lib/heap.ts';
import type { Cancel } from './clock.ts';

interface Timer {
  due: number;
  seq: number;
  callback: (() => void) | undefined;
}

const maxCancelledWithoutSweep = 64;

export type TimerKind = 'work' | 'heartbeat';

export class TimerHeap {
  readonly #work = new Heap();
  readonly #heartbeats = new Heap();
  #seq = 0;

  /** Due time of the next timer, or undefined. */
  get nextDue(): number | undefined {
    return this.#earlier().head?.due;
  }

  /** Due time of the next timer that is not a heartbeat, or undefined. */
  get nextWorkDue(): number | undefined {
    return this.#work.head?.due;
  }

  /** Due times of the timers that are not heartbeats, in no order. */
  workDue(): number[] {
    return this.#work.due();
  }

  add(due: number, callback: () => void, kind: TimerKind = 'work'): Cancel {
    return (kind === 'work' ? this.#work : this.#heartbeats).add({ due, seq: this.#seq++, callback });
  }

  /** Removes and returns the next timer that is due at `now`, if any. */
  take(now: number): (() => void) | undefined {
    return this.#earlier().take(now);
  }

  postponeHeartbeats(milliseconds: number): void {
    this.#heartbeats.postpone(milliseconds);
  }

  clear(): void {
    this.#work.clear();
    this.#heartbeats.clear();
  }

  #earlier(): Heap {
    const work = this.#work.head;
    const heartbeat = this.#heartbeats.head;
    return heartbeat && (!work || isEarlier(heartbeat, work)) ? this.#heartbeats : this.#work;
  }
}

class Heap {
  #timers: Timer[] = [];
  #cancelled = 0;

  get head(): Timer | undefined {
    this.#dropCancelledHead();
    return this.#timers[0];
  }

  due(): number[] {
    return this.#timers.filter(({ callback }) => callback).map(({ due }) => due);
  }

  postpone(milliseconds: number): void {
    for (const timer of this.#timers) timer.due += milliseconds;
  }

  add(timer: Timer): Cancel {
    this.#timers.push(timer);
    fixHeap(this.#timers, this.#timers.length - 1, isEarlier);
    return () => {
      if (!timer.callback) return;
      timer.callback = undefined;
      this.#cancelled++;
      // Every request leaves a cancelled timeout, so compact the heap occasionally.
      if (this.#cancelled > maxCancelledWithoutSweep && this.#cancelled > this.#timers.length / 2) this.#sweep();
    };
  }

  take(now: number): (() => void) | undefined {
    const { head } = this;
    if (!head || head.due > now) return undefined;
    this.#removeHead();
    const callback = head.callback;
    head.callback = undefined;
    return callback;
  }

  clear(): void {
    for (const timer of this.#timers) timer.callback = undefined;
    this.#timers = [];
    this.#cancelled = 0;
  }

  #dropCancelledHead(): void {
    while (this.#timers[0] && !this.#timers[0].callback) {
      this.#removeHead();
      this.#cancelled--;
    }
  }

  #sweep(): void {
    this.#timers = this.#timers.filter((timer) => timer.callback).sort(compare);
    this.#cancelled = 0;
  }

  #removeHead(): void {
    const last = this.#timers.pop();
    if (this.#timers.length > 0 && last) {
      this.#timers[0] = last;
      fixHeap(this.#timers, 0, isEarlier);
    }
  }
}

function compare(a: Timer, b: Timer): number {
  return a.due - b.due || a.seq - b.seq;
}

const isEarlier = (a: Timer, b: Timer) => compare(a, b) < 0;
