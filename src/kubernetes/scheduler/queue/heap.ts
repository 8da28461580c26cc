// A binary heap of keyed items: smallest first, removable by key.
//
// Invariants: at most one item per key; push, pop and delete cost O(log n).

import { fixHeap } from '../../../base/lib/heap.ts';

export class Heap<T> {
  readonly #less: (a: T, b: T) => boolean;
  readonly #items: { key: string; value: T }[] = [];
  readonly #positions = new Map<string, number>();

  constructor(less: (a: T, b: T) => boolean) {
    this.#less = less;
  }

  get size(): number {
    return this.#items.length;
  }

  get(key: string): T | undefined {
    const position = this.#positions.get(key);
    return position === undefined ? undefined : this.#items[position]?.value;
  }

  push(key: string, value: T): void {
    this.delete(key);
    this.#items.push({ key, value });
    this.#fix(this.#items.length - 1);
  }

  pop(): T | undefined {
    const first = this.#items[0];
    if (first) this.delete(first.key);
    return first?.value;
  }

  delete(key: string): void {
    const position = this.#positions.get(key);
    if (position === undefined) return;
    this.#positions.delete(key);
    const last = this.#items.pop();
    if (!last || position === this.#items.length) return;
    this.#items[position] = last;
    this.#fix(position);
  }

  #fix(position: number): void {
    fixHeap(
      this.#items,
      position,
      (a, b) => this.#less(a.value, b.value),
      ({ key }, to) => this.#positions.set(key, to),
    );
  }
}
