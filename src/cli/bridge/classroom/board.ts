// The teacher's board: the merge of each student's reports, as text.
//
// Invariants: only the holder of a row's key, which the student's browser generates, can change it; a report takes
// nothing away from a row; a row has one name; the number, size and update rate of rows are limited; only the teacher
// can read them.

import { createHash } from 'node:crypto';
import type { Clock } from '../../../base/env/clock.ts';
import { nameKey } from '../../../base/lib/person-name.ts';
import { mergeReports, parseReport } from './report.ts';

export interface Row {
  /** Reveals nothing about the key. */
  id: string;
  /** Untrusted input, parsed by src/lessons/progress/progress-file.ts. */
  text: string;
  /** ms since the epoch. */
  updatedAt: number;
}

export type StoredRow = Row | { id: string; removed: true };

export interface BoardStore {
  /** The rows at start-up. */
  rows: readonly StoredRow[];
  save(row: StoredRow): void;
}

interface TrackedRow extends Row {
  /** The sender's IP address, which is not stored. */
  from?: string;
}

export type SubmitResult = 'accepted' | 'rate limited' | 'full' | 'banned' | 'invalid' | 'too large';

/** In characters. Solving every task of 90 lessons with "Show me" takes about half of it. */
export const maxRowLength = 64_000;
const maxMergedRowLength = 2 * maxRowLength;
const maxRows = 400;
/** A room full of students may share one address. */
const maxRowsPerAddress = 80;
/** Minimum ms between updates of a row. */
const minUpdateInterval = 1000;

const idLength = 16;
const idOf = (key: string): string => createHash('sha256').update(key).digest('base64url').slice(0, idLength);

export class Board {
  readonly #clock: Clock;
  readonly #store: BoardStore;
  readonly #rows = new Map<string, TrackedRow>();
  readonly #banned = new Set<string>();
  readonly #watchers = new Set<(id: string) => void>();

  constructor(clock: Clock, store: BoardStore) {
    this.#clock = clock;
    this.#store = store;
    for (const row of store.rows)
      if ('removed' in row) this.#banned.add(row.id);
      else this.#rows.set(row.id, row);
  }

  /** `from`: the sender's address. */
  put(key: string, text: string, from: string): SubmitResult {
    if (text.length > maxRowLength) return 'too large';
    const report = parseReport(text);
    if (!report) return 'invalid';
    const id = this.#rowId(key, report.name);
    const updatedAt = this.#clock.now();
    if (this.#banned.has(id)) return 'banned';
    const known = this.#rows.get(id);
    // a stored time may be in the future if the clock was set back
    if (known && Math.abs(updatedAt - known.updatedAt) < minUpdateInterval) return 'rate limited';
    if (!known) {
      const rowsFromAddress = [...this.#rows.values()].filter((row) => row.from === from).length;
      if (this.#rows.size >= maxRows || rowsFromAddress >= maxRowsPerAddress) return 'full';
    }
    const earlier = known && parseReport(known.text);
    const row = { id, text: JSON.stringify(earlier ? mergeReports(earlier, report) : report), updatedAt };
    if (row.text.length > maxMergedRowLength) return 'too large';
    this.#rows.set(id, { ...row, from });
    this.#store.save(row);
    this.#notify(id);
    return 'accepted';
  }

  /**
   * Another name under the same key is either a correction or the next student at a shared browser. Only the teacher can
   * tell which, so it gets a row of its own.
   */
  #rowId(key: string, name: string): string {
    const firstId = idOf(key);
    const renamedId = idOf(JSON.stringify([key, nameKey(name)]));
    if (this.#rows.has(renamedId) || this.#banned.has(renamedId)) return renamedId;
    const first = parseReport(this.#rows.get(firstId)?.text ?? '');
    return first && nameKey(first.name) !== nameKey(name) ? renamedId : firstId;
  }

  /** Removes a row and blocks its updates. */
  ban(id: string): void {
    if (!this.#rows.delete(id)) return;
    this.#banned.add(id);
    this.#store.save({ id, removed: true });
    this.#notify(id);
  }

  row(id: string): Row | undefined {
    const row = this.#rows.get(id);
    return row && { id, text: row.text, updatedAt: row.updatedAt };
  }

  ids(): string[] {
    return [...this.#rows.keys()];
  }

  /** Reports the ID of each changed or removed row. Returns a function that unsubscribes. */
  watch(watcher: (id: string) => void): () => void {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }

  #notify(id: string): void {
    for (const watcher of this.#watchers) watcher(id);
  }
}
