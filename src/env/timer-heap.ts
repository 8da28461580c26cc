// A heap of timers, ordered by due time and then by creation. Every clock is built on it.

import { fixHeap } from '../lib/heap.ts';
import type { Cancel } from './clock.ts';

interface Timer {
  due: number;
  seq: number;
  callback: (() => void) | undefined;
}

const maxCancelledWithoutSweep = 64;

export class TimerHeap {
  #timers: Timer[] = [];
  #seq = 0;
  #cancelled = 0;

  /** Due time of the next timer, or undefined. */
  get nextDue(): number | undefined {
    this.#dropCancelledHead();
    return this.#timers[0]?.due;
  }

  add(due: number, callback: () => void): Cancel {
    const timer: Timer = { due, seq: this.#seq++, callback };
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

  /** Removes and returns the next timer that is due at `now`, if any. */
  take(now: number): (() => void) | undefined {
    this.#dropCancelledHead();
    const head = this.#timers[0];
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
