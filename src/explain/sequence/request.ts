// Reads the API server's events of one span as a request with its etcd transactions and its response.

import type { ObjectReference } from '../../base/env/trace.ts';
import type { RequestFacts } from '../../base/env/trace-payloads/payloads.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { EventAt, TraceEvent, UnplacedEvent } from '../../base/trace/event.ts';
import { subresourceOf } from '../../base/trace/intents.ts';

export interface Transaction {
  write: EventAt<'write'>;
  commit?: EventAt<'committed'>;
}

export interface ApiRequest {
  first: TraceEvent;
  user: string;
  facts: Partial<RequestFacts>;
  object: ObjectReference;
  subresource: string;
  transactions: Transaction[];
  response?: TraceEvent;
  status?: number;
}

export type ServerEvent = EventAt<'write' | 'committed' | 'request'>;

export const isServerEvent = (event: TraceEvent): event is ServerEvent =>
  event.gate === 'write' || event.gate === 'committed' || event.gate === 'request';

export const objectKey = ({ kind, namespace = '', name }: ObjectReference): string => `${kind}/${namespace}/${name}`;

/** Whether two events of a span do the same to the same object. */
export const isSameStep = (a: UnplacedEvent, b: UnplacedEvent): boolean =>
  deepEqual(a.intents, b.intents) && (a.subject && objectKey(a.subject)) === (b.subject && objectKey(b.subject));

export const newRequest = (first: TraceEvent): ApiRequest => ({
  first,
  user: '',
  facts: {},
  object: { kind: '', name: '' },
  subresource: '',
  transactions: [],
});

export function addToRequest(request: ApiRequest, event: ServerEvent): void {
  if (event.gate === 'write') addWrite(request, event);
  else if (event.gate === 'committed') addCommit(request, event);
  else addResponse(request, event);
}

function addWrite(request: ApiRequest, write: EventAt<'write'>): void {
  const { subject, detail } = write;
  request.facts = detail.facts ?? {};
  request.transactions.push({ write });

  // Admission and allocators write other objects on the way.
  if (!subject || subject.kind !== request.facts.kind) return;
  request.object = subject;
  request.subresource = subresourceOf(write) ?? '';
  request.user = detail.user;
}

function addCommit(request: ApiRequest, commit: EventAt<'committed'>): void {
  const transaction = request.transactions.findLast(({ write }) => isSameStep(write, commit));
  if (transaction) transaction.commit = commit;
}

function addResponse(request: ApiRequest, response: EventAt<'request'>): void {
  const { user, verb, objectRef, responseStatus, facts } = response.detail;
  const { resource = '', namespace, name = '', subresource = '', apiGroup, apiVersion } = objectRef ?? {};
  request.facts = facts ?? {};
  request.response = response;
  request.status = Number(responseStatus);
  request.subresource = subresource;
  request.user = String(user);

  if (request.object.kind && verb !== 'deletecollection') return;
  request.object = {
    apiVersion: [apiGroup, apiVersion].filter(Boolean).join('/'),
    kind: request.facts.kind ?? resource,
    name,
  };
  if (namespace && resource !== 'namespaces') request.object.namespace = namespace;
}

export const isRead = ({ facts }: ApiRequest): boolean => facts.method === 'GET';
export const hasFailed = ({ status = 0 }: ApiRequest): boolean => status >= 400;

/** Whether a person sent it, with kubectl, curl or the page, as whichever user. */
export const isInteractive = ({ first, user, facts }: ApiRequest): boolean =>
  !first.parentSpanId && (user === 'kubernetes-admin' || /^(kubectl|curl)\b/.test(facts.userAgent ?? ''));

/** Whether it was rejected because its resourceVersion was no longer the stored one. */
export const isStale = ({ status, facts }: ApiRequest): boolean =>
  status === 409 && facts.precondition !== undefined && facts.precondition !== facts.stored;

/** The transactions on the object that the request names. */
export const ownTransactions = ({ transactions, object }: ApiRequest): Transaction[] =>
  transactions.filter(({ write }) => write.subject?.kind === object.kind);

/** The resourceVersion that it produced. */
export const revisionWritten = (request: ApiRequest): string | undefined =>
  ownTransactions(request).at(-1)?.commit?.subject?.resourceVersion;

export const revisionsCited = ({ causes = [] }: TraceEvent): string[] =>
  causes.filter((cause) => 'resourceVersion' in cause).map((cause) => cause.resourceVersion);
