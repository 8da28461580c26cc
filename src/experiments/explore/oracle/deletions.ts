// Decides whether the run without faults kept what a program has just deleted.
//
// A run with faults may lag behind, so it is compared with all the changes since it last settled. It may always delete
// what the other run no longer has, such as a duplicate. It may go below that number only as often as the other did.

import type { State } from './state.ts';

/** What the run without faults did during one of the user's changes. */
export interface Phase {
  /** Once it had settled. */
  state: State;
  /** By identity. */
  deletions: ReadonlyMap<string, number>;
}

const countIn = (phase: Phase | undefined, identity: string) => phase?.state.get(identity)?.length ?? 0;

export class DeletionCheck {
  readonly #phases: readonly Phase[];
  /** The last change after which this run settled. */
  #settled = -1;
  readonly #shortfalls = new Map<string, number>();

  constructor(phases: readonly Phase[]) {
    this.#phases = phases;
  }

  settle(change: number): void {
    this.#settled = change;
    this.#shortfalls.clear();
  }

  /** Counts a deletion during a change, which leaves `remaining` objects of that identity. */
  isAllowed(identity: string, remaining: number, change: number): boolean {
    const kept = countIn(this.#phases[change], identity);
    if (remaining >= kept) return true;
    const shortfalls = (this.#shortfalls.get(identity) ?? 0) + 1;
    this.#shortfalls.set(identity, shortfalls);
    const since = this.#phases.slice(this.#settled + 1, change + 1);
    const deleted = since.reduce((sum, { deletions }) => sum + (deletions.get(identity) ?? 0), 0);
    const notReplaced = Math.max(0, countIn(this.#phases[this.#settled], identity) - kept);
    return shortfalls <= deleted - notReplaced;
  }
}
