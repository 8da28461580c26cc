// The timeline's state: its filter, and the event whose causes or effects are shown. rows.ts builds the rows.

import { createSubscriber } from 'svelte/reactivity';
import type { Gate } from '../../../base/env/trace.ts';
import type { TraceEvent } from '../../../base/trace/event.ts';
import type { TraceLog } from '../../../base/trace/log.ts';
import { batchUpdate } from '../page-time.ts';

const pageSize = 200;

/** How much is shown: what changed or was decided; every step; heartbeats too. */
type Detail = 'main' | 'steps' | 'all';

interface CausalQuery {
  event: TraceEvent;
  /** 'why': its causes. 'outcome': its effects. */
  direction: 'why' | 'outcome';
}

export class TimelineState {
  /** Free text, matched against a row's description and its event's data. */
  text = $state('');
  gate = $state<Gate | ''>('');
  detail = $state<Detail>('main');
  /** Whether the newest events stay in view. */
  follow = $state(true);
  limit = $state(pageSize);
  query = $state.raw<CausalQuery | undefined>();
  /** The events of the open row, which the views highlight. */
  selected = $state.raw<readonly TraceEvent[]>([]);
  /** The ID of the pending step that the user opened. */
  openedGate = $state<number | undefined>();
  log = $state.raw<TraceLog | undefined>();
  #total = 0;
  /** Set while something displayed depends on `total`. */
  #showTotal: (() => void) | undefined;
  readonly #followTotal = createSubscriber((show) => {
    this.#showTotal = show;
    return () => {
      this.#showTotal = undefined;
    };
  });

  /** The event count, updated a few times a second. */
  get total(): number {
    this.#followTotal();
    return this.#total;
  }

  /** Reads from a log until the returned function is called. */
  connect(log: TraceLog): () => void {
    this.log = log;
    this.select();
    this.query = undefined;
    return log.subscribe((batch) => {
      this.#total += batch.length;
      if (this.#showTotal) batchUpdate(this.#showTotal);
    });
  }

  /** Selects events, or clears the selection. */
  select(events: readonly TraceEvent[] = []): void {
    this.selected = events;
  }

  /** Clears the filter. */
  clear(): void {
    this.text = '';
    this.gate = '';
  }

  /** Shows another page of older events. */
  older(): void {
    this.limit += pageSize;
  }

  /** Shows the causes or the effects of an event. */
  ask(event: TraceEvent, direction: CausalQuery['direction'] = 'why'): void {
    this.query = { event, direction };
    this.select();
  }

  /** Closes the causal chain and returns to the newest events. */
  answered(): void {
    this.query = undefined;
  }
}
