// Reads a pod's scheduling attempts from the trace.

import type { CycleRecord, FailureRecord } from '../../../base/env/trace-payloads/scheduling.ts';
import type { TraceEvent, UnplacedEvent } from '../../../base/trace/event.ts';
import { intentOf } from '../../../base/trace/intents.ts';
import type { TraceLog } from '../../../base/trace/log.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';

/** One attempt, or consecutive attempts with identical records. */
export interface Attempt {
  first: number;
  last: number;
  spanIds: string[];
  /** The event of the last one. */
  event: TraceEvent;
  /** Undefined if an error interrupted the cycle. */
  cycle: CycleRecord | undefined;
  failure: FailureRecord | undefined;
}

/** Early releases recorded only the scores and rejections of a cycle, which is too little for this view. */
const isCompleteCycle = (record: Partial<CycleRecord> | undefined): record is CycleRecord =>
  record?.filters !== undefined;

const isCompleteFailure = (record: Partial<FailureRecord> | undefined): record is FailureRecord =>
  record?.stage !== undefined;

/** A scheduler written in the editor runs as a controller, so its record is part of a `reconcile` event. */
function cycleOf({ gate, detail }: UnplacedEvent): CycleRecord | undefined {
  if (gate === 'reconcile') return detail?.more?.cycle;
  return gate === 'schedule' && isCompleteCycle(detail) ? detail : undefined;
}

const failureOf = (event: UnplacedEvent | undefined) =>
  event?.gate === 'schedule failed' && isCompleteFailure(event.detail) ? event.detail : undefined;

export const isSchedulingEvent = (event: UnplacedEvent): boolean =>
  event.subject?.kind === 'Pod' && (event.gate === 'schedule failed' || cycleOf(event) !== undefined);

/** `events` are the scheduling events of one pod, oldest first. */
export function attemptsOf(events: readonly TraceEvent[], log: Pick<TraceLog, 'span'>): Attempt[] {
  const failures = new Map(events.filter(failureOf).map((event) => [event.spanId, event]));
  const attempts: Attempt[] = [];
  let previousRecord = '';
  for (const event of events) {
    const cycle = cycleOf(event);
    const failure = failureOf(failures.get(event.spanId));
    if (!cycle && failure?.stage !== 'cycle') continue;
    const previous = attempts.at(-1);
    // The queue's count includes attempts that have left the trace, but restarts with the scheduler.
    const dequeue = log.span(event.spanId).find((step) => step.gate === 'dequeue');
    const number = previous ? previous.last + 1 : (dequeue?.saw?.attempts ?? 1);
    // Preemption starts at a random node, so the order of its lists is not a difference.
    const record = JSON.stringify([cycle, failure?.message, failure?.preemption?.candidates[0]]);
    if (previous && record === previousRecord) {
      previous.spanIds.push(event.spanId);
      Object.assign(previous, { last: number, event, failure });
    } else attempts.push({ first: number, last: number, spanIds: [event.spanId], event, cycle, failure });
    previousRecord = record;
  }
  return attempts;
}

const bindingPath = /\/bindings?$/;

/** The user who bound a pod, through its `binding` subresource or the `bindings` resource. */
export function binderOf({ metadata: { name, uid } }: Pod, log: TraceLog): string | undefined {
  const commit = log
    .events({ gates: ['committed'], subject: { name } })
    .find(
      ({ subject, spanId }) =>
        subject?.uid === uid &&
        log.span(spanId).some((event) => bindingPath.test(intentOf(event, 'request')?.path ?? '')),
    );
  return commit?.detail.user;
}

/** "2–4: unschedulable" */
export function attemptLabel({ first, last, cycle, failure }: Attempt): string {
  const numbers = first === last ? first : `${first}–${last}`;
  if (failure?.preemption?.candidateCount) return `${numbers}: preemption`;
  if (failure?.stage === 'binding') return `${numbers}: binding failed`;
  return `${numbers}: ${cycle ? (cycle.chosen ?? 'unschedulable') : 'error'}`;
}
