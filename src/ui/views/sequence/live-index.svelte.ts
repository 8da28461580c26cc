// Keeps an index of the trace up to date as the log grows, in batches.

import { untrack } from 'svelte';
import type { TraceEvent } from '../../../base/trace/event.ts';
import type { TraceLog } from '../../../base/trace/log.ts';
import { TraceIndex } from '../../../explain/sequence/trace-index.ts';
import { later } from '../../state/page-time.ts';

export interface IndexedTrace {
  index: TraceIndex;
  /** The log had already dropped its oldest events. */
  isTrimmed: boolean;
}

interface LiveIndex {
  /** Reactive: it is replaced whenever the index grows. */
  readonly trace: IndexedTrace;
}

interface Options {
  /** How long to collect new events before they are indexed. */
  delayMs(): number;
  onNewAction(): void;
}

/** Beyond this many events, the index starts again from what the log still has. */
const maxIndexed = 150_000;

export const indexTrace = (events: readonly TraceEvent[]): IndexedTrace => ({
  index: new TraceIndex(events),
  isTrimmed: (events[0]?.seq ?? 1) > 1,
});

/** The sequence number of the newest event, or 0. */
export const lastSeq = (log: TraceLog): number => log.events({}, 1)[0]?.seq ?? 0;

/** Call it while a component initializes. */
export function followLog(log: TraceLog, { delayMs, onNewAction }: Options): LiveIndex {
  let trace = $state.raw(indexTrace(log.events()));
  let indexedSeq = lastSeq(log);
  let cancelUpdate: (() => void) | undefined;

  function update(): void {
    cancelUpdate = undefined;
    const { index } = trace;
    const sizeBefore = index.size;
    const actionsBefore = index.actions.length;
    index.add(log.events({ afterSeq: indexedSeq }));
    indexedSeq = lastSeq(log);
    if (index.actions.length > actionsBefore) onNewAction();
    // The index grows in place, so only a new wrapper makes Svelte notice.
    if (index.size > sizeBefore) trace = index.size > maxIndexed ? indexTrace(log.events()) : { ...trace };
  }

  function scheduleUpdate(): void {
    cancelUpdate ??= later(delayMs(), update);
  }

  $effect(() => {
    // `delayMs` may read reactive state, which must not restart the subscription.
    untrack(scheduleUpdate);
    const unsubscribe = log.subscribe(scheduleUpdate);
    return () => {
      unsubscribe();
      cancelUpdate?.();
      cancelUpdate = undefined;
    };
  });

  return {
    get trace() {
      return trace;
    },
  };
}
