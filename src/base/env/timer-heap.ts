// A heap of timers, ordered by due time and then by creation. Every clock is built on it.
// Each kind of timer is kept apart, so that it knows when the next work is due.

import { fixHeap } from '../lib/heap.ts';
import type { Cancel } from './clock.ts';

interface Timer {
  due: number;
  seq: number;
  callback: (() => void) | undefined;
}

const maxCancelledWithoutSweep = 64;

/** Only work is waited for, and only heartbeats are skipped: see heartbeat.ts. */
export type TimerKind = 'work' | 'background' | 'heartbeat';

export class TimerHeap {
  readonly #heaps: Record<TimerKind, Heap> = { work: new Heap(), background: new Heap(), heartbeat: new Heap() };
  #seq = 0;

  /** Due time of the next timer, or undefined. */
  get nextDue(): number | undefined {
    return this.#earliest().head?.due;
  }

  nextDueOf(kind: TimerKind): number | undefined {
    return this.#heaps[kind].head?.due;
  }

  /** Due times of the work, in no order. */
  workDue(): number[] {
    return this.#heaps.work.due();
  }

  add(due: number, callback: () => void, kind: TimerKind = 'work'): Cancel {
    return this.#heaps[kind].add({ due, seq: this.#seq++, callback });
  }

  /** Removes and returns the next timer that is due at `now`, if any. */
  take(now: number): (() => void) | undefined {
    return this.#earliest().take(now);
  }

  postponeHeartbeats(milliseconds: number): void {
    this.#heaps.heartbeat.postpone(milliseconds);
  }

  clear(): void {
    for (const heap of Object.values(this.#heaps)) heap.clear();
  }

  #earliest(): Heap {
    const { work, background, heartbeat } = this.#heaps;
    return earlierHeap(earlierHeap(work, background), heartbeat);
  }
}

function earlierHeap(a: Heap, b: Heap): Heap {
  const first = a.head;
  const second = b.head;
  return second && (!first || isEarlier(second, first)) ? b : a;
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
