// The changes in the Explore dialog: those that were proposed and those that the user added, in the user's order.

import type { Change } from '../../experiments/explore/scenario.ts';
import type { ManifestFiles } from './manifest-files.ts';
import type { ProposedChange } from './proposal.ts';

interface Entry extends ProposedChange {
  isIncluded: boolean;
  /** By the user. */
  isAdded: boolean;
}

export class ChangeList {
  entries = $state.raw<readonly Entry[]>([]);
  #added = 0;

  get included(): Change[] {
    return this.entries.filter(({ isIncluded }) => isIncluded).map(({ change }) => change);
  }

  /** Keeps the user's choices and order, and appends what is new. An added file gets its present content. */
  update(proposed: readonly ProposedChange[], files: ManifestFiles): void {
    const kept = this.entries.flatMap((entry) => {
      const { change: old, isAdded } = entry;
      if (isAdded && !('apply' in old)) return [entry];
      const change = isAdded
        ? files.all.find(({ source }) => 'apply' in old && source === old.source)
        : proposed.find(({ id }) => id === entry.id)?.change;
      return change ? [{ ...entry, change }] : [];
    });
    const entries = [...kept];
    for (const [index, each] of proposed.entries()) {
      if (kept.some(({ id }) => id === each.id)) continue;
      // What an older command needs belongs before it.
      const next = entries.findIndex(({ id }) => id === proposed[index + 1]?.id);
      entries.splice(next < 0 ? entries.length : next, 0, { ...each, isIncluded: true, isAdded: false });
    }
    this.entries = entries;
  }

  add(change: Change): void {
    this.entries = [...this.entries, { id: `added ${++this.#added}`, change, isIncluded: true, isAdded: true }];
  }

  include(index: number, isIncluded: boolean): void {
    this.entries = this.entries.with(index, { ...this.entries[index]!, isIncluded });
  }

  /** Does nothing beyond the ends of the list. */
  move(from: number, to: number): void {
    if (to < 0 || to >= this.entries.length) return;
    this.entries = this.entries.toSpliced(from, 1).toSpliced(to, 0, this.entries[from]!);
  }
}
