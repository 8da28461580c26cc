// The in-memory Raft log: the index and term of the last compacted entry, followed by contiguous entries.
//
// Invariants: applied <= committed <= lastIndex. Committed entries never change. `handedOver` decreases only when
// entries are overwritten.

import type { Entry } from './types.ts';

const maxReplaced = 8;

export class RaftLog {
  /** The index and term of the last compacted entry. */
  offset: number;
  offsetTerm: number;
  entries: Entry[] = [];
  committed: number;
  applied: number;
  /** The last index passed to the host for persisting. */
  handedOver: number;
  /** For display: the start of the suffix that a leader last overwrote, its length, and the new last index. */
  replaced: { entries: Entry[]; count: number; last: number } | undefined;

  constructor(offset = 0, offsetTerm = 0, entries: Entry[] = [], committed = offset) {
    this.offset = offset;
    this.offsetTerm = offsetTerm;
    this.entries = entries;
    this.committed = Math.max(committed, offset);
    this.applied = offset;
    this.handedOver = this.lastIndex;
  }

  get firstIndex(): number {
    return this.offset + 1;
  }

  get lastIndex(): number {
    return this.offset + this.entries.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex) as number;
  }

  /** Returns undefined if the entry is compacted or beyond the end of the log. */
  termAt(index: number): number | undefined {
    if (index === this.offset) return this.offsetTerm;
    return this.entries[index - this.offset - 1]?.term;
  }

  matches(index: number, term: number): boolean {
    return this.termAt(index) === term;
  }

  /** Entries from `from` to `to` inclusive, as many as fit in `maxBytes` but at least one. */
  slice(from: number, to: number, maxBytes = Infinity): Entry[] {
    const start = from - this.offset - 1;
    let end = start;
    let bytes = 0;
    const limit = Math.min(to, this.lastIndex) - this.offset;
    while (end < limit) {
      bytes += (this.entries[end] as Entry).data.length;
      if (bytes > maxBytes && end > start) break;
      end++;
    }
    return this.entries.slice(start, end);
  }

  /** Leader: adds entries at the end. */
  append(entries: Entry[]): void {
    for (const entry of entries) this.entries.push(entry);
  }

  /** Appends after (index, term), overwriting conflicts. Returns the last new index, or undefined on a mismatch. */
  maybeAppend(index: number, term: number, entries: Entry[]): number | undefined {
    if (!this.matches(index, term)) return undefined;
    const last = index + entries.length;
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as Entry;
      if (this.matches(entry.index, entry.term)) continue;
      if (entry.index <= this.committed)
        throw new Error(`entry ${entry.index} conflicts with committed entry [committed ${this.committed}]`);
      if (entry.index <= this.lastIndex) {
        const suffix = this.entries.splice(entry.index - this.firstIndex);
        this.replaced = { entries: suffix.slice(0, maxReplaced), count: suffix.length, last };
      }
      this.handedOver = Math.min(this.handedOver, entry.index - 1);
      for (; i < entries.length; i++) this.entries.push(entries[i] as Entry);
    }
    return last;
  }

  /** The largest index <= `index` whose term is <= `term`: where two logs may agree. */
  findConflictByTerm(index: number, term: number): { index: number; term: number } {
    let at = Math.min(index, this.lastIndex);
    for (; at > this.offset; at--) {
      const own = this.termAt(at) as number;
      if (own <= term) return { index: at, term: own };
    }
    return { index: at, term: this.termAt(at) ?? 0 };
  }

  commitTo(index: number): void {
    if (index <= this.committed) return;
    if (index > this.lastIndex) throw new Error(`commit ${index} is out of range [last ${this.lastIndex}]`);
    this.committed = index;
  }

  isUpToDate(index: number, term: number): boolean {
    const own = this.lastTerm;
    return term > own || (term === own && index >= this.lastIndex);
  }

  /** Discards entries up to `upTo`, which must be applied, except those not yet passed to the host for persisting. */
  compact(upTo: number): void {
    if (upTo > this.applied) throw new Error(`cannot compact ${upTo}: applied is ${this.applied}`);
    const index = Math.min(upTo, this.handedOver);
    if (index <= this.offset) return;
    const term = this.termAt(index) as number;
    this.entries = this.entries.slice(index - this.offset);
    this.offset = index;
    this.offsetTerm = term;
  }

  /** Resets the log to a snapshot's position. */
  restore(index: number, term: number): void {
    this.offset = index;
    this.offsetTerm = term;
    this.entries = [];
    this.committed = index;
    this.applied = index;
    this.handedOver = index;
  }
}
