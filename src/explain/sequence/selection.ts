// Chooses the rows of an action's diagram. Whatever is shown is shown with its cause: a request with the decision that
// sent it, that with the watch event that triggered it, and that with the write it reports.

import { getOrInsert } from '../../base/lib/maps.ts';
import { isDecision } from '../../base/trace/decisions.ts';
import type { EventAt, TraceEvent } from '../../base/trace/event.ts';
import { intentOf, isForEndpoints } from '../../base/trace/intents.ts';
import { attribute, precedes } from './attribution.ts';
import { type Conflict, conflictsInvolving, findConflicts, sourceOfVersion } from './conflicts.ts';
import { actorOf, clientOf, type Participant, participant } from './participants.ts';
import { type ApiRequest, hasFailed, isInteractive, isRead, revisionsCited } from './request.ts';
import { changesOf, noteRow, type Row, requestRows, watchRow } from './rows.ts';
import type { Action, TraceIndex } from './trace-index.ts';

export type Detail = 'main' | 'conflicts' | 'all';

/** In place of an action: everything in the index, such as a recorded run. */
export const wholeTrace: Action = { id: 0, time: 0, lastTime: 0, requests: [], faults: [] };

/** The rows of one reconcile, scheduling cycle or pod sync, or of one request that has no such sender. */
export interface Group {
  rows: Row[];
  /** It is never folded. */
  pinned: boolean;
}

function isMainRequest(request: ApiRequest): boolean {
  const { object, subresource, status } = request;
  if (isInteractive(request)) return true;
  if (isRead(request) || object.kind === 'Event' || object.kind === 'Endpoints') return false;
  if (hasFailed(request)) return status !== 404 && status !== 409;
  const changes = changesOf(request);
  if (subresource !== 'status') {
    const setsRevisionAnnotation = changes[0]?.startsWith('deployment.kubernetes.io/revision');
    return request.transactions.length > 0 && !setsRevisionAnnotation;
  }
  if (object.kind === 'Pod' && request.user.startsWith('system:node:')) {
    return changes.some((change) => /^(phase=|Ready=True)/.test(change));
  }
  return changes.some((change) => /^(phase|Ready|Complete|Failed)=/.test(change));
}

function isMainEvent(event: TraceEvent): boolean {
  const { gate } = event;
  if (gate === 'runtime') return intentOf(event, 'pullFailed', 'startFailed') !== undefined;
  if (isDecision(event)) return !isForEndpoints(event);
  return (
    ['container', 'probe', 'leader', 'raft', 'process', 'schedule failed'].includes(gate) && !intentOf(event, 'running')
  );
}

const involvesUser = ({ rejected, competing }: Conflict) => isInteractive(rejected) || competing.some(isInteractive);

export class Selection {
  readonly conflicts: Conflict[];
  readonly #index: TraceIndex;
  readonly #detail: Detail;
  readonly #belongs: (spanId: string) => boolean;
  readonly #groups = new Map<string, Group>();
  readonly #rows = new Map<string, Row>();
  readonly #requests = new Set<ApiRequest>();
  /** Steps whose trigger is yet to be added. */
  readonly #open = new Set<string>();

  /** `required` events are shown at any level of detail. */
  constructor(index: TraceIndex, action: Action, detail: Detail, required: readonly TraceEvent[]) {
    const actionOf = attribute(index, action);
    this.#index = index;
    this.#detail = detail;
    this.#belongs = (spanId) => action === wholeTrace || actionOf(spanId) === action;

    const requests = [...index.requests.values()].filter(
      ({ first }) => !precedes(first, action) && this.#belongs(first.spanId),
    );
    this.conflicts = conflictsInvolving(findConflicts(index), ({ first }) => this.#belongs(first.spanId));
    // Controllers often conflict with each other, so the main level shows only conflicts that involve the user.
    this.#addConflicts(detail === 'main' ? this.conflicts.filter(involvesUser) : this.conflicts);

    let events = required;
    if (detail !== 'conflicts') {
      for (const request of action.requests) this.#addRead(request, clientOf(index, request));
      for (const request of requests) {
        if (detail === 'all' || isMainRequest(request)) this.#addRequest(request);
      }
      events = [...required, ...this.#stepsOf(action)];
    }

    for (const event of events) this.#addEvent(event);
    if (detail !== 'conflicts') {
      // Adding a trigger opens the step that caused it, which this loop then visits too.
      for (const spanId of this.#open) this.#addTrigger(spanId);
    }
    this.#addRemainingWatchEvents(events);
  }

  /** The steps that follow from an action and are shown at this level of detail. */
  #stepsOf(action: Action): TraceEvent[] {
    const events: TraceEvent[] = [];
    for (const [spanId, steps] of this.#index.steps) {
      for (const event of steps) {
        if (precedes(event, action)) continue;
        const isShown = this.#detail === 'all' ? event.gate !== 'dequeue' : isMainEvent(event);
        if (isShown && this.#belongs(spanId)) events.push(event);
      }
    }
    return events;
  }

  #addEvent(event: TraceEvent): void {
    const request = this.#index.requests.get(event.spanId);
    if (request) this.#addRequest(request);
    else if (event.gate !== 'watch event') this.#addNote(event);
  }

  /** Adds the watch events that are not yet drawn as the trigger of a step. */
  #addRemainingWatchEvents(events: readonly TraceEvent[]): void {
    const drawn = new Set([...this.#rows.values()].map(({ event }) => event));
    for (const event of events) {
      if (event.gate === 'watch event' && !drawn.has(event)) this.#add(event.spanId, watchRow(event, actorOf(event)));
    }
  }

  get groups(): Group[] {
    return [...this.#groups.values()];
  }

  #add(spanId: string, row: Row, { pinned = false } = {}): void {
    if (this.#rows.has(row.id)) return;
    this.#rows.set(row.id, row);
    const group = getOrInsert(this.#groups, spanId, () => ({ rows: [], pinned }));
    group.rows.push(row);
    group.pinned ||= pinned;
  }

  #addNote(event: TraceEvent): void {
    if (!this.#rows.has(`${event.seq} note`))
      this.#add(event.spanId, noteRow(event), { pinned: event.gate === 'process' });
    this.#open.add(event.spanId);
  }

  #addRequest(request: ApiRequest, tag?: Row['tag'], client?: Participant): void {
    if (this.#requests.has(request)) return;
    this.#requests.add(request);
    const { spanId, parentSpanId = spanId } = request.first;
    const byUser = isInteractive(request);
    const withResponse = tag !== undefined || byUser || hasFailed(request) || this.#detail === 'all';
    const pinned = tag !== undefined || (byUser && request.object.kind !== 'Pod');
    const rows = requestRows(request, client ?? clientOf(this.#index, request), withResponse);
    for (const [i, row] of rows.entries()) this.#add(parentSpanId, i === 0 ? { ...row, tag } : row, { pinned });
    this.#open.add(parentSpanId);
  }

  /** Adds the message that gave a client the resourceVersion of its write. */
  #addRead(write: ApiRequest, client: Participant, tag?: Row['tag']): void {
    if (this.#requests.has(write)) return;
    const source = sourceOfVersion(this.#index, write, (read) => this.#requests.has(read));
    const [step] = this.#index.senderOf(write);
    const watch = step && this.#index.watchEvent(step, write.facts.precondition ?? '');
    if (source) {
      this.#addRequest(source, tag, client);
    } else if (watch) {
      const row = watchRow(watch, client);
      row.tag = tag === 'read again' ? 'cache updated' : tag;
      this.#add(step.spanId, row, { pinned: true });
    }
  }

  #addConflicts(conflicts: readonly Conflict[]): void {
    const index = this.#index;
    const add = (request: ApiRequest, tag: Row['tag'], client = clientOf(index, request)) => {
      if (tag !== 'competing write' || isInteractive(request)) {
        this.#addRead(request, client, tag === 'retry' ? 'read again' : 'read');
      }
      this.#addRequest(request, tag, client);
      // A reconcile keeps the version that was cached when it started, which explains a stale write after a newer
      // event.
      const [start] = index.senderOf(request);
      if (start?.gate === 'dequeue' && tag !== 'competing write') this.#addNote(start);
    };
    for (const { rejected, retry, requeued = [] } of conflicts) {
      add(rejected, 'stale write');
      if (retry) add(retry, 'retry');
      const last = requeued.at(-1);
      if (last) this.#add(last.spanId, { ...noteRow(last), tag: 'retry' }, { pinned: true });
    }

    // A user who races against their own command gets a second lifeline for it.
    const isSingleRace = new Set(conflicts.map(({ competing }) => competing[0])).size === 1;
    for (const { rejected, competing } of conflicts) {
      for (const request of competing) {
        const client = clientOf(index, request);
        const isSameUser = isSingleRace && client.role === 'user' && client.id === clientOf(index, rejected).id;
        add(request, 'competing write', isSameUser ? participant('user', client.name, 'other command') : client);
      }
    }
  }

  #addTrigger(spanId: string): void {
    const index = this.#index;
    const [step] = index.steps.get(spanId) ?? [];
    const hasRead = this.#groups.get(spanId)?.rows.some(({ event, tag }) => tag && event.gate === 'watch event');
    if (!step || (hasRead && this.#detail !== 'all')) return;

    const triggers: { request: ApiRequest; watch: EventAt<'watch event'> }[] = [];
    for (const revision of revisionsCited(step)) {
      const request = index.requestByRevision.get(revision);
      if (!request) continue;
      const watch = index.watchEvent(step, revision) ?? index.listing(step, request.object.kind, revision);
      if (watch && this.#belongs(request.first.spanId)) triggers.push({ request, watch });
    }
    const main = triggers.findLast(({ request }) => this.#requests.has(request)) ?? triggers.at(-1);
    for (const trigger of triggers) {
      if (trigger !== main && this.#detail !== 'all') continue;
      this.#add(spanId, watchRow(trigger.watch, actorOf(step)));
      this.#addRequest(trigger.request);
    }
  }
}
