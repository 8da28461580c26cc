// The timeline's view of the log: its newest rows, updated live, or the selected causal chain.

import type { TraceEvent } from '../../base/trace/event.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { narrate } from '../../explain/narrate/narrate.ts';
import { later } from '../state/page-time.ts';
import type { TimelineState } from '../state/trace/timeline.svelte.ts';
import { keyEventsOf, lineOf, weightOf } from './describe.ts';
import { type Row, Rows } from './rows.ts';
import { Search } from './search.ts';

/** Events scanned per slice, which takes a few ms. */
const eventsPerSlice = 1000;

export class TimelineView {
  rows = $state.raw<readonly Row[]>([]);
  /** The selected chain, causes before effects. */
  chain = $state.raw<readonly TraceEvent[]>([]);
  /** There may be more that matches the filter. */
  searching = $state(false);
  readonly #timeline: TimelineState;
  #cachedRows: Rows | undefined;
  #search: Search | undefined;
  #cancelSearch = () => {};
  #lastSeq = 0;
  /** The unfiltered chain, for checking whether a new event belongs to it. */
  #wholeChain: ReadonlySet<TraceEvent> = new Set();

  constructor(timeline: TimelineState) {
    this.#timeline = timeline;
  }

  /** Rereads the log after the filter or the selected chain changes. */
  begin(log: TraceLog): void {
    const { query, text, gate, detail } = this.#timeline;
    this.#cancelSearch();
    this.#cachedRows = undefined;
    this.#search = undefined;
    this.searching = false;
    this.#wholeChain = new Set();
    if (query) {
      this.#readChain(log);
      return;
    }
    const wanted = text.trim().toLowerCase();
    if (detail === 'main' && !wanted && !gate) {
      this.#cachedRows = new Rows({ folds: true, keeps: (event) => this.#shows(event, false) });
      this.#lastSeq = 0;
      this.update(log);
      return;
    }
    const events = log.events();
    this.#lastSeq = events.at(-1)?.seq ?? 0;
    this.#search = new Search(
      events,
      (event) =>
        (!gate || event.gate === gate) &&
        this.#shows(event, wanted !== '') &&
        (!wanted || `${lineOf(event)} ${narrate(event, log)}`.toLowerCase().includes(wanted)),
    );
    this.#runSearch(this.#search);
  }

  /** Searches until there are enough rows, yielding between slices. */
  #runSearch(search: Search): void {
    this.#cancelSearch();
    this.searching = !search.look(eventsPerSlice, this.#timeline.limit);
    const rows = new Rows({ folds: false, keeps: () => true });
    rows.add(search.newest(this.#timeline.limit));
    this.rows = rows.newest(this.#timeline.limit);
    if (this.searching) this.#cancelSearch = later(0, () => this.#runSearch(search));
  }

  /** Cancels the search. */
  end(): void {
    this.#cancelSearch();
  }

  /** Processes new events. */
  update(log: TraceLog): void {
    const fresh = log.events({ afterSeq: this.#lastSeq });
    this.#lastSeq = fresh.at(-1)?.seq ?? this.#lastSeq;
    if (this.#cachedRows) {
      this.#cachedRows.add(fresh);
      this.rows = this.#cachedRows.newest(this.#timeline.limit);
    } else if (this.#search) {
      this.#search.add(fresh);
      this.#runSearch(this.#search);
    } else if (
      this.#timeline.query?.direction === 'outcome' &&
      fresh.some((event) => log.causesOf(event).some((cause) => this.#wholeChain.has(cause)))
    )
      this.#readChain(log);
  }

  #readChain(log: TraceLog): void {
    const { query, detail } = this.#timeline;
    if (!query) return;
    const chain = query.direction === 'why' ? log.why(query.event) : log.consequences(query.event);
    this.#wholeChain = new Set(chain);
    this.chain = detail === 'main' ? keyEventsOf(chain, (each) => log.causesOf(each)) : chain;
  }

  #shows(event: TraceEvent, searched: boolean): boolean {
    const { detail, gate } = this.#timeline;
    if (detail === 'all') return true;
    const weight = weightOf(event);
    // Filtering by gate shows its events regardless of the detail level.
    if (gate) return weight !== 'heartbeat' || gate === 'raft' || gate === 'raft send';
    if (weight === 'own') return searched || detail === 'steps';
    return weight === 'main' || (weight === 'detail' && detail === 'steps');
  }
}
