// The sequence diagram of one action, as data: its lifelines and its rows.

import type { TraceEvent, UnplacedEvent } from '../../base/trace/event.ts';
import { fold } from './fold.ts';
import { inCausalOrder } from './order.ts';
import { apiServer, etcd, type Participant, participant } from './participants.ts';
import { isSameStep } from './request.ts';
import type { Row } from './rows.ts';
import { type Detail, Selection } from './selection.ts';
import { type Action, actionTitle, type TraceIndex } from './trace-index.ts';

export interface Sequence {
  title: string;
  participants: Participant[];
  rows: Row[];
  /** The number of conflicts, shown or not. */
  conflicts: number;
  /** The number of rows that the namespace filter hides. */
  filtered: number;
}

export interface SequenceOptions {
  detail?: Detail;
  /** Rows from this `seq` on are not folded; 0 folds nothing. */
  foldBefore?: number;
  /** The events at which the paused cluster waits. */
  waiting?: readonly UnplacedEvent[];
  /** Events to show whatever the other options say. */
  required?: readonly UnplacedEvent[];
  inNamespace?: (namespace: string) => boolean;
}

/** The shortest delay between two rows that is shown, in cluster ms. */
const longDelay = 3000;
const maxNodeLifelines = 3;

/** The indexed form of an event, which has no `seq` when the conductor reports it. */
export function locate(index: TraceIndex, event: UnplacedEvent & { seq?: number }): TraceEvent[] {
  if (event.seq !== undefined) return [event as TraceEvent];
  const events =
    index.steps.get(event.spanId) ?? index.requests.get(event.spanId)?.transactions.map(({ write }) => write);
  const indexed = events?.findLast((each) => each.gate === event.gate && isSameStep(each, event));
  return indexed ? [indexed] : [];
}

/** The row that stands for an event. A request's commit and response may have no row of their own. */
export const rowOf = (rows: readonly Row[], { seq, spanId }: TraceEvent): Row | undefined =>
  rows.findLast(({ event }) => event.spanId === spanId && event.seq <= seq);

export function buildSequence(index: TraceIndex, action: Action, options: SequenceOptions = {}): Sequence {
  const { detail = 'main', foldBefore = Number.POSITIVE_INFINITY, inNamespace = () => true } = options;
  const required = (options.required ?? []).flatMap((event) => locate(index, event));
  const waiting = (options.waiting ?? []).flatMap((event) => locate(index, event));
  const requiredSpans = new Set(required.map(({ spanId }) => spanId));

  const { groups, conflicts } = new Selection(index, action, detail, required);
  const all = groups.flatMap((group) => group.rows);
  const bypassesFilter = ({ gate, spanId }: TraceEvent) =>
    gate === 'leader' || index.actionBySpan.has(spanId) || requiredSpans.has(spanId);
  const inScope = all.filter(
    ({ object, event }) => !object?.namespace || inNamespace(object.namespace) || bypassesFilter(event),
  );

  let rows = inCausalOrder(index, inScope);
  if (foldBefore > 0) {
    rows = fold(index, rows, groups, ({ event }) => event.seq >= foldBefore || requiredSpans.has(event.spanId));
  }
  markPending(rows, waiting);
  markDelays(rows);

  const participants = assignLifelines(rows);
  return {
    title: actionTitle(action),
    participants,
    rows,
    conflicts: conflicts.length,
    filtered: all.length - inScope.length,
  };
}

/** If a waiting event has several rows, only the last has not happened yet. */
function markPending(rows: readonly Row[], waiting: readonly TraceEvent[]): void {
  const unmarked = new Set(waiting);
  for (const row of rows.toReversed()) {
    row.pending = unmarked.has(row.event);
    unmarked.delete(row.event);
  }
}

function markDelays(rows: readonly Row[]): void {
  let latest = rows[0]?.event.time ?? 0;
  for (const row of rows) {
    const delay = row.event.time - latest;
    if (delay >= longDelay) row.delay = delay;
    latest = Math.max(latest, row.event.time);
  }
}

/** Lists the participants. Beyond the first few nodes, messages are moved to a shared lifeline. */
function assignLifelines(rows: readonly Row[]): Participant[] {
  const lifelines = new Map([etcd, apiServer].map((each) => [each.id, each]));
  const lifelineOf = (actor: Participant) => {
    if (lifelines.has(actor.id)) return actor;
    const isFull =
      (actor.role === 'kubelet' || actor.role === 'proxy') &&
      [...lifelines.values()].filter(({ role }) => role === actor.role).length >= maxNodeLifelines;
    const lifeline = isFull ? participant(actor.role, actor.name, 'other nodes') : actor;
    lifelines.set(lifeline.id, lifeline);
    return lifeline;
  };
  for (const message of rows.flatMap((row) => row.messages)) {
    message.from = lifelineOf(message.from);
    message.to = lifelineOf(message.to);
  }
  // With etcd on one side of the API server and all clients on the other, no arrow passes it.
  const rank = ({ role }: Participant) => (role === 'etcd' || role === 'server' || role === 'user' ? 0 : 1);
  return [...lifelines.values()].sort((a, b) => rank(a) - rank(b));
}
