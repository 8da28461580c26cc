// What came to nodes and left them, in order: counts over all pods of the cluster are carried on with it instead of begun anew for each pod that is to be placed.
//
// Invariant: whoever was up to date at `next` is so again after applying what `since` gives, or must count anew (undefined).

import type { Pod } from '../../api/generated/types.ts';
import type { NodeInfo } from './node-info.ts';

export interface Change {
  pod: Pod;
  node: NodeInfo;
  by: 1 | -1;
}

const [fewest, most] = [200, 10_000];

export class Journal {
  readonly #pods: () => number;
  #changes: Change[] = [];
  #first = 0;

  /** `pods`: how many there are. Counting them anew is cheaper than going through more changes than that. */
  constructor(pods: () => number) {
    this.#pods = pods;
  }

  /** The number of the change to come. */
  get next(): number {
    return this.#first + this.#changes.length;
  }

  note(pod: Pod, node: NodeInfo, by: 1 | -1): void {
    const { length } = this.#changes;
    if (length >= Math.min(Math.max(this.#pods(), fewest), most))
      this.#first += this.#changes.splice(0, length >> 1).length;
    this.#changes.push({ pod, node, by });
  }

  /** What counts were made of changed in another way (nodes, their labels, namespaces): none of them holds any longer. */
  reset(): void {
    this.#first = this.next + 1;
    this.#changes = [];
  }

  since(number: number): readonly Change[] | undefined {
    return number < this.#first ? undefined : this.#changes.slice(number - this.#first);
  }
}
