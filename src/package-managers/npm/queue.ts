// The packages whose dependencies must be checked, in npm's order: the shallowest first, and then by path.

import { fixHeap } from '../../base/lib/heap.ts';
import { compareNames, type Package } from './tree.ts';

/** The position is the one that the package had when it was queued. */
interface Queued {
  owner: Package;
  depth: number;
  path: string;
}

const isEarlier = (a: Queued, b: Queued) => (a.depth - b.depth || compareNames(a.path, b.path)) < 0;

export class DepsQueue {
  readonly #heap: Queued[] = [];
  readonly #queued = new Set<Package>();

  push(owner: Package): void {
    if (this.#queued.has(owner)) return;
    this.#queued.add(owner);
    this.#heap.push({ owner, depth: owner.ancestors.length, path: owner.path });
    fixHeap(this.#heap, this.#heap.length - 1, isEarlier);
  }

  pop(): Package | undefined {
    const [first] = this.#heap;
    const last = this.#heap.pop();
    if (!first || !last) return undefined;
    if (first !== last) {
      this.#heap[0] = last;
      fixHeap(this.#heap, 0, isEarlier);
    }
    this.#queued.delete(first.owner);
    return first.owner;
  }
}
