// Caches cluster-wide pod counts between scheduling cycles, and updates them from the journal.
//
// Invariant: a returned tally equals a full recount. Clone it to use it beyond the current event loop turn.

import type { Pod } from '../../api/generated/types.ts';
import type { Journal } from '../cache/journal.ts';
import type { NodeInfo } from '../cache/node-info.ts';

export interface Tally {
  /** Adds (1) or removes (-1) a pod on a node. */
  change(pod: Pod, node: NodeInfo, by: number): void;
}

/** Tallies in the LRU cache. */
const maxEntries = 50;

export class Tallies<T extends Tally> {
  readonly #journal: Journal;
  readonly #known = new Map<string, { tally: T; upTo: number }>();

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /** `key` must cover all inputs of the count other than the cluster's pods and nodes. */
  get(key: string, count: () => T): T {
    const known = this.#known.get(key);
    this.#known.delete(key);
    const changes = known && this.#journal.since(known.upTo);
    if (changes) for (const { pod, node, by } of changes) known.tally.change(pod, node, by);
    const tally = known && changes ? known.tally : count();
    this.#known.set(key, { tally, upTo: this.#journal.next });
    if (this.#known.size > maxEntries) this.#known.delete(this.#known.keys().next().value as string);
    return tally;
  }
}
