// Tracks network partitions, and expands cuts ('*' means every peer) into pairs of processes for the host.
//
// Invariant: a pair is cut while any cut covers it. The page is not a process and is never cut off.

import { memoize } from '../base/lib/memoize.ts';
import type { Cut } from './cluster.ts';

export class Partitions {
  /** The requested cuts, in order. */
  readonly cuts: Cut[] = [];
  readonly #processes: string[];
  readonly #apply: (a: string, b: string, cut: boolean) => void;
  readonly #hosted: (node: string) => string[];
  #withdrawn: Cut[] = [];
  #applied = new Map<string, [string, string]>();

  /**
   * `apply` is called for each pair of processes whose link changes. `hosted` lists those behind a node's or a rack's
   * link.
   */
  constructor(
    processes: readonly string[],
    apply: (a: string, b: string, cut: boolean) => void,
    hosted: (node: string) => string[] = () => [],
  ) {
    this.#hosted = hosted;
    this.#processes = [...processes];
    this.#apply = apply;
  }

  /** Returns whether `cuts` changed. */
  set(a: string, b: string, cut: boolean): boolean {
    const at = this.cuts.findIndex((known) => (known.a === a && known.b === b) || (known.a === b && known.b === a));
    const wasCut = at >= 0;
    if (cut === wasCut) return false;
    this.#change(() => {
      if (cut) this.cuts.push({ a, b });
      else this.cuts.splice(at, 1);
    });
    return true;
  }

  /** Adds a process, to which the existing cuts apply. */
  join(process: string): void {
    // A process that returns under a known name may be in another rack.
    this.#change(() => {
      if (!this.#processes.includes(process)) this.#processes.push(process);
    });
  }

  /** Cuts exactly these processes off in addition to `cuts`, as a load balancer does with unhealthy backends. */
  withdraw(processes: readonly string[]): void {
    this.#change(() => {
      this.#withdrawn = processes.map((a) => ({ a, b: '*' }));
    });
  }

  /** Whether a process is cut from all of `peers` but itself. */
  isolates(process: string, peers: readonly string[]): boolean {
    const pairs = this.#pairs();
    return peers.every((peer) => peer === process || pairs.has([process, peer].sort().join('|')));
  }

  #change(change: () => void): void {
    const before = this.#applied;
    change();
    const after = this.#pairs();
    this.#applied = after;
    for (const [key, [one, other]] of after) if (!before.has(key)) this.#apply(one, other, true);
    for (const [key, [one, other]] of before) if (!after.has(key)) this.#apply(one, other, false);
  }

  /** Every pair of processes that some cut covers. */
  #pairs(): Map<string, [string, string]> {
    const pairs = new Map<string, [string, string]>();
    const machine = memoize((node) => [node, ...this.#hosted(node)]);
    const ends = (end: string) => (end === '*' ? this.#processes : machine(end));
    for (const { a, b } of [...this.cuts, ...this.#withdrawn]) {
      for (const one of ends(a)) {
        for (const other of ends(b)) {
          // Cutting a node off leaves its loopback interface working, and cutting a rack off its switch.
          const machines = [a, b, one, other].map(machine);
          const isLocalLink = machines.some((local) => local.includes(one) && local.includes(other));
          if (isLocalLink) continue;
          const pair = [one, other].sort() as [string, string];
          pairs.set(pair.join('|'), pair);
        }
      }
    }
    return pairs;
  }
}
