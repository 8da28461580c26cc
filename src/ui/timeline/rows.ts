// Builds the timeline's rows: one per action, however many pods or retries it covers, and one for the background
// activity of each idle period.
// Invariants: rows are in time order, even if an effect arrives before its cause; a background row is at the end of
// its period; every event of a row is in the log.

import { pluralize } from '../../base/lib/pluralize.ts';
import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import { formatList } from '../../explain/explanation.ts';
import {
  type Action,
  candidateActions,
  findAction,
  isCounted,
  isFailing,
  isRetried,
  sortTime,
} from '../../explain/narrate/actions.ts';
import { type BackgroundKind, backgroundKindOf } from './describe.ts';

export interface ActionRow extends Action {
  /** The sequence number of the action's first event. */
  seq: number;
  /** The newest are last. */
  events: TraceEvent[];
  /** The repetition count, or 1 if the description includes its own. */
  times: number;
}

export interface BackgroundRow {
  /** The row's key: the last event before the idle period. */
  after: number;
  counts: Partial<Record<BackgroundKind, number>>;
  /** The newest of the counted events. */
  events: TraceEvent[];
}

export type Row = ActionRow | BackgroundRow;

const isActionRow = (row: Row): row is ActionRow => 'key' in row;

/** Cluster ms without a row after which the cluster counts as idle. */
const quietPeriodMs = 8000;
/** How many rows back an event may join an action, and within how many cluster ms. */
const maxRowsBack = 12;
const maxRowsBackIfFailing = 200;
const joinWindowMs = 15_000;
/** The user's writes within this many cluster ms count as one Apply. */
const oneApplyMs = 1000;
const maxEvents = 1000;
const maxBackground = 40;
const maxRows = 12_000;

export class Rows {
  #rows: Row[] = [];
  #quiet: BackgroundRow = { after: 0, counts: {}, events: [] };
  /** When the newest event with a row happened. */
  #last = 0;
  readonly #keeps: (event: TraceEvent) => boolean;
  readonly #folds: boolean;

  /** @param keeps which events have a row; `folds`: whether the others are counted, and repetitions grouped */
  constructor(options: { keeps: (event: TraceEvent) => boolean; folds: boolean }) {
    this.#keeps = options.keeps;
    this.#folds = options.folds;
  }

  add(events: readonly TraceEvent[]): void {
    for (const event of events) this.#add(event);
    if (this.#rows.length > maxRows) this.#rows.splice(0, maxRows / 4);
  }

  /** The newest rows, oldest first, followed by the background events since. */
  newest(count: number): Row[] {
    const rows = this.#rows.slice(-count);
    if (this.#quiet.events.length > 0) rows.push({ ...this.#quiet, counts: { ...this.#quiet.counts } });
    return rows;
  }

  #add(event: TraceEvent): void {
    if (!this.#keeps(event)) {
      if (this.#folds) this.#addToBackground(event);
      return;
    }
    if (this.#quiet.events.length > 0 && event.time - this.#last > quietPeriodMs) {
      this.#rows.push(this.#quiet);
      this.#quiet = { after: event.seq, counts: {}, events: [] };
    } else if (this.#quiet.events.length === 0) this.#quiet.after = event.seq;
    this.#last = Math.max(this.#last, event.time);

    const same = this.#folds ? this.#actionOf(event) : undefined;
    if (same) this.#remove(same);
    const row = same ?? { key: candidateActions(event).at(-1)?.key ?? '', seq: event.seq, events: [], times: 0 };
    row.events.push(event);
    if (row.events.length > maxEvents) row.events.shift();
    if (row.times === 0 || isCounted(row.key)) row.times++;
    // A new object, so that the view detects the change.
    this.#rows.splice(this.#insertionIndex(event), 0, { ...row });
  }

  /** The position that keeps the rows in time order. It is never before a background row. */
  #insertionIndex(event: TraceEvent): number {
    const isLater = (row: Row) => isActionRow(row) && sortTime(row.events.at(-1)!) > sortTime(event);
    return this.#rows.findLastIndex((row) => !isLater(row)) + 1;
  }

  #addToBackground(event: TraceEvent): void {
    const kind = backgroundKindOf(event);
    if (!kind) return;
    const { counts, events } = this.#quiet;
    counts[kind] = (counts[kind] ?? 0) + 1;
    events.push(event);
    if (events.length > maxBackground * 2) events.splice(0, maxBackground);
  }

  /** Removes a row and merges the background rows around it. */
  #remove(row: Row): void {
    const at = this.#rows.indexOf(row);
    this.#rows.splice(at, 1);
    const before = this.#rows[at - 1];
    const after = this.#rows[at];
    if (!before || !after || isActionRow(before) || isActionRow(after)) return;
    const counts = { ...before.counts };
    for (const kind of Object.keys(after.counts) as BackgroundKind[])
      counts[kind] = (counts[kind] ?? 0) + (after.counts[kind] ?? 0);
    this.#rows.splice(at - 1, 2, {
      after: before.after,
      counts,
      events: [...before.events, ...after.events].slice(-maxBackground),
    });
  }

  /**
   * The recent action that an event belongs to. Actions before the user's last change are excluded, since that change
   * may have started a new one.
   */
  #actionOf(event: TraceEvent): ActionRow | undefined {
    if (isYours(event)) return undefined;
    const actions: ActionRow[] = [];
    let quietSince = false;
    const newestFirst = this.#rows.slice(-maxRowsBackIfFailing).reverse();
    for (const [rowsBack, row] of newestFirst.entries()) {
      if (!isActionRow(row)) {
        quietSince = true;
        continue;
      }
      const newest = row.events.at(-1)!;
      if (isYours(newest)) {
        if (event.time - newest.time > oneApplyMs) break;
        continue;
      }
      const isRecent = !quietSince && event.time - newest.time < joinWindowMs;
      const isNear = rowsBack < maxRowsBack && (isRetried(row.key) || isRecent);
      if (isNear || isFailing(row.key)) actions.push(row);
    }
    return findAction(event, actions);
  }
}

const words: Readonly<Record<BackgroundKind, (count: number) => string>> = {
  renewal: (count) => pluralize(count, 'heartbeat'),
  report: (count) => pluralize(count, 'status update'),
  check: (count) => `${pluralize(count, 'reconcile')} with no changes`,
  own: (count) => `${pluralize(count, 'step')} for system components`,
};

/** "Background activity: 12 heartbeats and 3 status updates." */
export function describeBackground({ counts }: Pick<BackgroundRow, 'counts'>): string {
  const phrases: string[] = [];
  for (const kind of Object.keys(words) as BackgroundKind[]) {
    const count = counts[kind];
    if (count) phrases.push(words[kind](count));
  }
  return `Background activity: ${formatList(phrases)}.`;
}
