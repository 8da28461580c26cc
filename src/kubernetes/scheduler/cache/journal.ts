// A log of pods added to and removed from nodes, for updating cluster-wide counts incrementally.
//
// Invariant: applying `since(n)` brings a count from position n up to date. If it returns undefined, recount.

import type { Pod } from '../../api/generated/types.ts';
import type { NodeInfo } from './node-info.ts';

export interface Change {
  pod: Pod;
  node: NodeInfo;
  by: 1 | -1;
}

const minCapacity = 200;
const maxCapacity = 10_000;

export class Journal {
  readonly #pods: () => number;
  #changes: Change[] = [];
  #first = 0;

  /** `pods` returns the pod count, which bounds the journal: recounting is cheaper than replaying more changes. */
  constructor(pods: () => number) {
    this.#pods = pods;
  }

  /** The sequence number of the next change. */
  get next(): number {
    return this.#first + this.#changes.length;
  }

  note(pod: Pod, node: NodeInfo, by: 1 | -1): void {
    const { length } = this.#changes;
    const capacity = Math.min(Math.max(this.#pods(), minCapacity), maxCapacity);
    if (length >= capacity) {
      const olderHalf = this.#changes.splice(0, Math.floor(length / 2));
      this.#first += olderHalf.length;
    }
    this.#changes.push({ pod, node, by });
  }

  /** Invalidates all counts, after a change to nodes, their labels or namespaces. */
  reset(): void {
    this.#first = this.next + 1;
    this.#changes = [];
  }

  since(number: number): readonly Change[] | undefined {
    return number < this.#first ? undefined : this.#changes.slice(number - this.#first);
  }
}
