// The cluster's one causal log, on the UI's thread. It keeps the newest `capacity` events, maps revisions to spans, and
// walks causes backwards ("why?") and forwards (effects).
//
// Processes report in batches, so an effect may arrive before its cause: links are found by span and revision, never by
// position in the log alone.
//
// Invariants: events keep their order of arrival; an index never points at an event that has been dropped.

import type { Cause, Gate, ObjectReference } from '../env/trace.ts';
import { pushTo } from '../lib/maps.ts';
import { qualifiedKind } from '../lib/qualified-kind.ts';
import type { EventAt, TraceEvent, UnplacedEvent } from './event.ts';
import { isWriteOf } from './intents.ts';

/**
 * The usual clock skew between processes, in ms. It can be larger during a pause, so time alone never decides
 * order.
 */
const skew = 250;
/** The log may grow to this multiple of its capacity before old events are dropped. */
const maxOverfill = 1.25;

/** Gates that a timer can also trigger. */
const timerGates: readonly Gate[] = ['reconcile', 'sync pod', 'probe'];

export interface TraceFilter<G extends Gate = Gate> {
  gates?: readonly G[];
  component?: string;
  traceId?: string;
  /** Matches subjects by kind, namespace and name as far as given. */
  subject?: Partial<Pick<ObjectReference, 'kind' | 'namespace' | 'name'>>;
  /** Only events with seq > this. */
  afterSeq?: number;
}

export class TraceLog {
  readonly #capacity: number;
  #events: TraceEvent[] = [];
  #nextSeq = 1;
  readonly #bySpan = new Map<string, TraceEvent[]>();
  readonly #byRevision = new Map<string, TraceEvent>();
  /** The watch event in which a process observed a revision, by "component revision". */
  readonly #watchEvents = new Map<string, TraceEvent>();
  /** The commit that created each object, by UID. */
  readonly #creations = new Map<string, TraceEvent>();
  /** The outcomes of each span's requests: commits and rejections. */
  readonly #outcomes = new Map<string, TraceEvent[]>();
  readonly #subscribers = new Set<(events: readonly TraceEvent[]) => void>();

  constructor(capacity = 50_000) {
    this.#capacity = capacity;
  }

  /** Adds a batch, in order, and notifies subscribers once. */
  append(batch: readonly UnplacedEvent[]): void {
    if (batch.length === 0) return;
    const placed = batch.map((event) => ({ ...event, seq: this.#nextSeq++ }));
    for (const event of placed) {
      this.#events.push(event);
      this.#index(event);
    }

    // Dropping in large slices keeps the cost per event constant.
    if (this.#events.length > this.#capacity * maxOverfill) this.#drop(this.#events.length - this.#capacity);
    for (const subscriber of this.#subscribers) subscriber(placed);
  }

  #index(event: TraceEvent): void {
    pushTo(this.#bySpan, event.spanId, event);
    if (event.parentSpanId && isOutcome(event)) pushTo(this.#outcomes, event.parentSpanId, event);

    const { resourceVersion: revision, uid, name } = event.subject ?? {};
    if (event.gate === 'committed') {
      if (uid && isWriteOf(event, 'create')) this.#creations.set(uid, event);
      if (revision) this.#byRevision.set(revision, event);
    }
    // A list has no name. It carries etcd's latest revision, which may belong to any object.
    if (event.gate === 'watch event' && revision && name) this.#watchEvents.set(watchKey(event, revision), event);
  }

  #drop(count: number): void {
    for (const event of this.#events.splice(0, count)) {
      removeOldest(this.#bySpan, event.spanId, event);
      if (event.parentSpanId) removeOldest(this.#outcomes, event.parentSpanId, event);

      const { resourceVersion: revision, uid } = event.subject ?? {};
      if (uid && this.#creations.get(uid) === event) this.#creations.delete(uid);
      if (revision && this.#byRevision.get(revision) === event) this.#byRevision.delete(revision);
      const key = watchKey(event, revision);
      if (this.#watchEvents.get(key) === event) this.#watchEvents.delete(key);
    }
  }

  /** Calls back with each batch as it arrives. Returns a function that unsubscribes. */
  subscribe(subscriber: (events: readonly TraceEvent[]) => void): () => void {
    this.#subscribers.add(subscriber);
    return () => this.#subscribers.delete(subscriber);
  }

  /** Matching events, oldest first. `limit` keeps the newest. */
  events<G extends Gate = Gate>(filter: TraceFilter<G> = {}, limit = Number.POSITIVE_INFINITY): EventAt<G>[] {
    const found: EventAt<G>[] = [];
    for (let i = this.#events.length - 1; i >= 0 && found.length < limit; i--) {
      const event = this.#events[i] as TraceEvent;
      if (filter.afterSeq !== undefined && event.seq <= filter.afterSeq) break;
      if (matches(event, filter)) found.push(event);
    }
    return found.reverse();
  }

  /** The sequence number of the newest event, or 0. */
  get lastSeq(): number {
    return this.#nextSeq - 1;
  }

  /** Up to `count` of the events that follow `seq` and are still in the log. */
  eventsAfter(seq: number, count: number): TraceEvent[] {
    const start = Math.max(0, this.#events.length - (this.lastSeq - seq));
    return this.#events.slice(start, start + count);
  }

  /** The event that committed a resourceVersion. */
  commitOf(resourceVersion: string): TraceEvent | undefined {
    return this.#byRevision.get(resourceVersion);
  }

  /** The events of a span, in order. */
  span(spanId: string): readonly TraceEvent[] {
    return this.#bySpan.get(spanId) ?? [];
  }

  /** The outcomes of a span's requests: commits and rejections. */
  cameOf(spanId: string): readonly TraceEvent[] {
    return this.#outcomes.get(spanId) ?? [];
  }

  /**
   * An event's direct causes: earlier events of its span or else its parent span, and for each revision it cites, the
   * watch event that delivered it or else the commit. Also works for a waiting event without a sequence number.
   */
  causesOf(event: UnplacedEvent & { seq?: number }): TraceEvent[] {
    const found = new Set<TraceEvent>();
    const seq = this.#seqOf(event);
    const before = this.span(event.spanId).findLast((other) => other.seq < seq);
    if (before) found.add(before);
    else if (event.parentSpanId) {
      const last = lastBefore(this.span(event.parentSpanId), event);
      if (last) found.add(last);
    }
    for (const cause of event.causes ?? []) {
      const caused = this.#resolve(cause, event);
      if (caused && caused.seq !== seq) found.add(caused);
    }
    return [...found].sort((a, b) => a.seq - b.seq);
  }

  /** For a step triggered only by a timer: the commit that created its object. */
  originOf({ gate, causes = [], subject }: UnplacedEvent): TraceEvent | undefined {
    const unprompted = timerGates.includes(gate) && causes.every((cause) => 'reason' in cause);
    return unprompted && subject?.uid ? this.#creations.get(subject.uid) : undefined;
  }

  /** An event's predecessors in a causal chain. */
  #predecessors(event: TraceEvent): TraceEvent[] {
    const origin = this.originOf(event);
    return origin ? [origin, ...this.causesOf(event)] : this.causesOf(event);
  }

  /** An event's sequence number. One that waits at a gate may already be in the log. */
  #seqOf(event: UnplacedEvent & { seq?: number }): number {
    if (event.seq !== undefined) return event.seq;
    const same = this.span(event.spanId).find((other) => other.gate === event.gate && other.time === event.time);
    return same?.seq ?? Number.POSITIVE_INFINITY;
  }

  #resolve(cause: Cause, event: UnplacedEvent): TraceEvent | undefined {
    if ('resourceVersion' in cause) {
      const commit = this.#byRevision.get(cause.resourceVersion);
      if (event.gate === 'watch event') return commit;
      return this.#watchEvents.get(watchKey(event, cause.resourceVersion)) ?? commit;
    }
    if ('spanId' in cause) return lastBefore(this.span(cause.spanId), event);
    return undefined;
  }

  /** Everything that led to an event, causes before effects, the event itself last: the answer to "why?". */
  why(event: TraceEvent): TraceEvent[] {
    return this.#reachable(event, (each) => this.#predecessors(each));
  }

  /** An event and all its effects that are still in the log, causes first. */
  consequences(event: TraceEvent): TraceEvent[] {
    const effects = new Map<TraceEvent, TraceEvent[]>();
    for (const later of this.#events) {
      // An effect may arrive before its cause, but its timestamp cannot be much earlier.
      if (later.seq < event.seq && later.time < event.time - skew) continue;
      for (const cause of this.#predecessors(later)) pushTo(effects, cause, later);
    }
    return this.#reachable(event, (each) => effects.get(each) ?? []);
  }

  #reachable(start: TraceEvent, neighbours: (event: TraceEvent) => TraceEvent[]): TraceEvent[] {
    const reached = new Set([start]);
    // Iterating over a Set also visits what is added meanwhile.
    for (const event of reached) for (const next of neighbours(event)) reached.add(next);
    return this.#inOrder(reached);
  }

  /** Sorts events in arrival order, except that causes precede their effects. */
  #inOrder(events: ReadonlySet<TraceEvent>): TraceEvent[] {
    const placed = new Set<TraceEvent>();
    const ordered: TraceEvent[] = [];
    for (const event of [...events].sort((a, b) => a.seq - b.seq)) {
      // Iterative depth-first search, because a chain may overflow the stack.
      const open: { event: TraceEvent; causes: TraceEvent[] }[] = [];
      const visit = (next: TraceEvent) => {
        if (placed.has(next)) return;
        placed.add(next);
        open.push({ event: next, causes: this.#predecessors(next).filter((cause) => events.has(cause)) });
      };
      visit(event);
      for (let top = open.at(-1); top; top = open.at(-1)) {
        const cause = top.causes.shift();
        if (cause) visit(cause);
        else {
          ordered.push(top.event);
          open.pop();
        }
      }
    }
    return ordered;
  }
}

const watchKey = ({ pod, component }: UnplacedEvent, revision: string | undefined) => `${pod ?? component} ${revision}`;

/** Removes an event from the front of its list, and the list from the index once it is empty. */
function removeOldest(index: Map<string, TraceEvent[]>, key: string, event: TraceEvent): void {
  const events = index.get(key);
  if (events?.[0] === event) events.shift();
  if (events?.length === 0) index.delete(key);
}

/** Whether an event is a commit, or a request that was rejected as forbidden or invalid. */
function isOutcome({ gate, detail }: UnplacedEvent): boolean {
  if (gate === 'committed') return true;
  const status = gate === 'request' ? detail.responseStatus : undefined;
  return status === 403 || status === 422;
}

/**
 * The last event of another span before `event`: by arrival, or by time where its batch came later, or else the one
 * that began the span.
 */
function lastBefore(span: readonly TraceEvent[], event: UnplacedEvent & { seq?: number }): TraceEvent | undefined {
  const seq = event.seq ?? Number.POSITIVE_INFINITY;
  const arrived = span.findLast((other) => other.seq < seq);
  return arrived ?? span.findLast((other) => other.time <= event.time + skew) ?? span[0];
}

function matches<G extends Gate>(event: TraceEvent, filter: TraceFilter<G>): event is EventAt<G> {
  const gates: readonly Gate[] | undefined = filter.gates;
  if (gates && !gates.includes(event.gate)) return false;
  if (filter.component && event.component !== filter.component) return false;
  if (filter.traceId && event.traceId !== filter.traceId) return false;
  const wanted = filter.subject;
  if (!wanted) return true;
  const subject = event.subject;
  return (
    subject !== undefined &&
    (wanted.kind === undefined || subject.kind === wanted.kind || qualifiedKind(subject) === wanted.kind) &&
    (wanted.namespace === undefined || (subject.namespace ?? '') === wanted.namespace) &&
    (wanted.name === undefined || subject.name === wanted.name)
  );
}
