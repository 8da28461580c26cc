// Indexes the trace incrementally by span, revision and object, and groups the user's writes and faults into actions.
// It leaves out heartbeats, so it reaches further back than the log does once that is trimmed.

import { pushTo } from '../../base/lib/maps.ts';
import type { EventAt, TraceEvent } from '../../base/trace/event.ts';
import { userOf } from '../../base/trace/fields.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { isElected } from '../../base/trace/intents.ts';
import { processChangeOf } from '../../base/trace/process-change.ts';
import { formatList } from '../explanation.ts';
import { objectOf } from '../narrate/names.ts';
import {
  type ApiRequest,
  addToRequest,
  hasFailed,
  isInteractive,
  isRead,
  isServerEvent,
  newRequest,
  objectKey,
  type ServerEvent,
} from './request.ts';

/** The writes of one command, or writes or faults in quick succession. */
export interface Action {
  /** The `seq` of its first event. */
  id: number;
  time: number;
  lastTime: number;
  requests: ApiRequest[];
  faults: TraceEvent[];
}

/** The longest pause between the commands of an action, in cluster ms. */
const actionGap = 1000;
/** A browser's User-Agent, or an empty one. */
const pageUserAgent = /^(Mozilla|$)/;
const ignoredSubresource = /^(exec|attach|portforward|proxy|log|token)$/;

type WatchEvent = EventAt<'watch event'>;

function isRelevant(event: TraceEvent, allLeases: boolean): boolean {
  const keepsLease = allLeases || userOf(event) === 'kubernetes-admin';
  switch (event.gate) {
    case 'raft':
      return isElected(event);
    case 'raft send':
      return false;
    case 'leader':
      return true;
    case 'request':
      return isRelevantRequest(event, keepsLease);
    default:
      return event.subject?.kind !== 'Lease' || keepsLease;
  }
}

function isRelevantRequest({ detail, parentSpanId }: EventAt<'request'>, keepsLease: boolean): boolean {
  const { verb, objectRef, facts, requestURI } = detail;
  const { resource, subresource = '' } = objectRef ?? {};
  if (!resource || verb === 'watch') return false;
  if (resource === 'leases' && !keepsLease) return false;
  if (ignoredSubresource.test(subresource) || resource.endsWith('reviews')) return false;
  if (verb !== 'get' && verb !== 'list') return !/[?&]dryRun=/.test(requestURI);
  if (parentSpanId !== undefined) return true;
  if (facts?.returned === undefined) return false;

  // The page's own reads, for the inspector or a lesson's checks, are not the user's.
  return !pageUserAgent.test(facts.userAgent);
}

const processOf = ({ pod, component }: TraceEvent): string => pod ?? component;

export class TraceIndex {
  readonly actions: Action[] = [];
  /** The API requests, by span ID, in order of arrival. */
  readonly requests = new Map<string, ApiRequest>();
  /** The events of components other than the API server, by span ID. */
  readonly steps = new Map<string, TraceEvent[]>();
  readonly requestsByObject = new Map<string, ApiRequest[]>();
  readonly requestByRevision = new Map<string, ApiRequest>();
  /** The spans that actions consist of. */
  readonly actionBySpan = new Map<string, Action>();
  /** The number of events indexed. */
  size = 0;
  readonly #watchEvents = new Map<string, WatchEvent>();
  readonly #lists = new Map<string, WatchEvent[]>();
  readonly #stopped = new Set<string>();
  readonly #leases: boolean;

  /** With `leases`, it includes the Lease requests of programs. */
  constructor(events: readonly TraceEvent[] = [], { leases = false } = {}) {
    this.#leases = leases;
    this.add(events);
  }

  add(events: readonly TraceEvent[]): void {
    for (const event of events) {
      if (!isRelevant(event, this.#leases)) continue;
      this.size++;
      if (isServerEvent(event)) this.#addServerEvent(event);
      else pushTo(this.steps, event.spanId, event);
      if (event.gate === 'process') this.#addFault(event);
      if (event.gate === 'watch event') this.#addWatchEvent(event);
    }
  }

  /** The watch event that delivered a revision to the process of `step`. */
  watchEvent(step: TraceEvent, revision: string): WatchEvent | undefined {
    return this.#watchEvents.get(`${processOf(step)} ${revision}`);
  }

  /** The list from which the process of `step` learned of a revision that was written while it was not watching. */
  listing(step: TraceEvent, kind: string, revision: string): WatchEvent | undefined {
    return this.#lists
      .get(`${processOf(step)} ${kind}`)
      ?.findLast(({ seq, subject }) => seq < step.seq && Number(subject?.resourceVersion) >= Number(revision));
  }

  /** The events of the reconcile, scheduling cycle or pod sync that sent a request. */
  senderOf({ first }: ApiRequest): readonly TraceEvent[] {
    return this.steps.get(first.parentSpanId ?? '') ?? [];
  }

  #addWatchEvent(event: WatchEvent): void {
    const { subject } = event;
    if (subject?.name) {
      const key = `${processOf(event)} ${subject.resourceVersion}`;
      if (!this.#watchEvents.has(key)) this.#watchEvents.set(key, event);
    } else {
      pushTo(this.#lists, `${processOf(event)} ${subject?.kind}`, event);
    }
  }

  #addServerEvent(event: ServerEvent): void {
    const request = this.requests.get(event.spanId) ?? newRequest(event);
    const wasIdentified = request.object.kind !== '';
    this.requests.set(event.spanId, request);
    addToRequest(request, event);
    if (event.gate === 'committed') this.requestByRevision.set(event.subject?.resourceVersion ?? '', request);
    if (!wasIdentified && request.object.kind) pushTo(this.requestsByObject, objectKey(request.object), request);
    if (isInteractive(request) && !isRead(request) && !this.actionBySpan.has(event.spanId)) {
      this.#actionAt(event, 'requests', request.facts.session).requests.push(request);
    }
  }

  #addFault(event: TraceEvent): void {
    const { component } = event;
    const change = processChangeOf(event);
    const wasStopped = this.#stopped.has(component);
    if (change === 'stops') this.#stopped.add(component);
    if (change === 'absent' || change === 'starts') this.#stopped.delete(component);

    const isFirstStart = change === 'starts' && !wasStopped;
    if (change === 'absent' || change === 'runs' || isFirstStart) return;
    this.#actionAt(event, 'faults').faults.push(event);
  }

  /** Returns the latest action if the event continues it, and otherwise starts a new one. */
  #actionAt({ seq, time, spanId }: TraceEvent, part: 'requests' | 'faults', session?: string): Action {
    let action = this.actions.at(-1);
    const isSameCommand = session !== undefined && action?.requests.at(-1)?.facts.session === session;
    const followsClosely = action !== undefined && time - action.lastTime <= actionGap;
    const continues = followsClosely || isSameCommand;
    if (!action || action[part].length === 0 || !continues) {
      action = { id: seq, time, lastTime: time, requests: [], faults: [] };
      this.actions.push(action);
    }
    action.lastTime = time;
    this.actionBySpan.set(spanId, action);
    return action;
  }
}

const verbs: Record<string, string> = { POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' };
const subresourceVerbs = new Map([
  ['scale', 'scale'],
  ['eviction', 'evict'],
  ['binding', 'bind'],
]);

/** "scale Deployment web", "node-1 was killed". */
export function actionTitle({ requests, faults }: Action): string {
  const writes = requests.map(({ subresource, facts, object }) => {
    const verb = subresourceVerbs.get(subresource) ?? verbs[facts.method ?? ''] ?? facts.method;
    return `${verb} ${objectOf(object)}`;
  });
  const parts = new Set([...writes, ...faults.map((fault) => `${fault.component} ${describeIntents(fault)}`)]);
  const failed = requests.find(hasFailed);
  const maxListed = 2;
  const title = formatList([...parts], maxListed);
  return failed ? `${title} (${failed.status})` : title;
}
