// The rows of a sequence diagram and their wording. A row has at most one arrow on each side of the API server.

import type { ObjectReference } from '../../env/trace.ts';
import { statusText } from '../../lib/http/status-text.ts';
import { pluralize } from '../../lib/pluralize.ts';
import type { EventAt, TraceEvent } from '../../trace/event.ts';
import { errorOf } from '../../trace/fields.ts';
import { describeIntents } from '../../trace/intent-text.ts';
import { intentOf } from '../../trace/intents.ts';
import { withShortIds } from '../narrate/names.ts';
import { actorOf, apiServer, etcd, type Participant } from './participants.ts';
import {
  type ApiRequest,
  hasFailed,
  isStale,
  ownTransactions,
  revisionsCited,
  revisionWritten,
  type Transaction,
} from './request.ts';

export interface Message {
  /** A note is a step within one participant, so its `from` and `to` are equal. */
  type: 'request' | 'response' | 'watch' | 'note';
  from: Participant;
  to: Participant;
  text: string;
  /** What `text` has in common with that of similar messages, if not all of it. */
  gist?: string | undefined;
  failed?: boolean;
}

export interface Row {
  id: string;
  /** Determines the row's place. */
  event: TraceEvent;
  messages: Message[];
  object: ObjectReference | undefined;
  /** Its part in a conflict. */
  tag?: 'read' | 'competing write' | 'stale write' | 'read again' | 'cache updated' | 'retry' | undefined;
  /** The server's error message. */
  error?: string | undefined;
  /** The cluster is paused before the row's last message. */
  pending?: boolean;
  /** The number of rows folded into this one. */
  similar?: number;
  /** Cluster ms since the previous row, if that is long. */
  delay?: number;
}

function nameOf({ kind, name }: ObjectReference): string {
  const short = withShortIds(kind === 'Event' ? name.replace(/\.[0-9a-f]+$/, '') : name);
  return `${kind} ${short.length > 32 ? `${short.slice(0, 17)}…${short.slice(-14)}` : short}`.trim();
}

const rv = (revision: string | undefined) => (revision ? `rv ${revision}` : '');
const withDetails = (text: string, ...details: unknown[]) =>
  details.some(Boolean) ? `${text} (${details.filter(Boolean).join(', ')})` : text;

export const changesOf = (request: ApiRequest): string[] => ownTransactions(request)[0]?.write.detail?.changes ?? [];

function listedText({ count, names }: { count: number; names: string[] }): string {
  if (count === 0) return 'no items';
  return `${pluralize(count, 'item')}: ${withShortIds(names.join(', '))}${count > names.length ? ', …' : ''}`;
}

function responseText(request: ApiRequest): string {
  const { status = 0, facts } = request;
  const text = `${status} ${facts.reason || statusText(status)}`;
  if (isStale(request)) return `${text} (sent rv ${facts.precondition}, stored rv ${facts.stored})`;
  if (hasFailed(request)) return facts.message ? `${text}: ${facts.message}` : text;
  if (facts.listed) return withDetails(text, listedText(facts.listed));
  return withDetails(text, facts.method === 'GET' ? rv(facts.returned) : rv(revisionWritten(request)) || 'no change');
}

function transactionText({ write, commit }: Transaction, withResponse: boolean): string {
  const operation = write.detail?.removes ? 'delete' : 'put';
  if (commit && !withResponse)
    return `${operation === 'put' ? 'commit' : operation} ${rv(commit.subject?.resourceVersion)}`;
  const [expected] = revisionsCited(write);
  return `${operation} if ${rv(expected) || 'absent'}`;
}

/** Without `withResponse`, a successful write is one row: from the client through the API server to etcd. */
export function requestRows(request: ApiRequest, client: Participant, withResponse: boolean): Row[] {
  const { first, facts, subresource, transactions, response } = request;
  const object = request.object.kind ? request.object : { kind: facts.kind ?? '', name: '' };
  const target = `${facts.method} ${nameOf(object)}${subresource && `/${subresource}`}`;
  const text = withDetails(target, rv(facts.precondition), ...changesOf(request));
  const gist = object.kind === 'Pod' && subresource !== 'binding' ? text : target;
  const rows: Row[] = [];
  const addRow = (part: string, event: TraceEvent, message: Message) => {
    const row: Row = { id: `${event.seq} ${part}`, event, object, messages: [message] };
    rows.push(row);
    return row;
  };
  // The API server's own controllers write without a request.
  const opening =
    facts.method && addRow('request', first, { type: 'request', from: client, to: apiServer, text, gist });
  let closing: Row | undefined;
  for (const [i, transaction] of transactions.entries()) {
    const { write, commit } = transaction;
    const { subject = object } = write;
    const isOwn = subject.kind === object.kind && subject.name === object.name;
    const put: Message = {
      type: 'request',
      from: apiServer,
      to: etcd,
      text: transactionText(transaction, withResponse && isOwn),
    };
    if (!isOwn) {
      const row = addRow('write', write, { type: 'note', from: apiServer, to: apiServer, text: nameOf(subject) });
      row.object = subject;
      row.messages.push(put);
      closing = undefined;
      continue;
    }
    if (i === 0 && opening) opening.messages.push(put);
    else addRow('write', write, put);
    // The server writes again, or responds with 409, only after a failed comparison.
    const outcome = commit ?? transactions[i + 1]?.write ?? (request.status === 409 ? response : undefined);
    const result = commit ? `commit ${rv(commit.subject?.resourceVersion)}` : 'compare failed';
    closing =
      outcome && (withResponse || !commit)
        ? addRow('result', outcome, { type: 'response', from: etcd, to: apiServer, text: result, failed: !commit })
        : undefined;
  }
  if (response && withResponse) {
    const reply: Message = {
      type: 'response',
      from: apiServer,
      to: client,
      text: responseText(request),
      failed: hasFailed(request),
    };
    closing?.messages.push(reply);
    (closing ?? addRow('response', response, reply)).error = facts.message;
  }
  return rows;
}

export function watchRow(event: EventAt<'watch event'>, to: Participant): Row {
  const { subject = { kind: '', name: '' }, saw } = event;
  const { type: change, count } = saw ?? {};
  const items = typeof count === 'number' && pluralize(count, 'item');
  const gist = `${change} ${nameOf(subject)}`;
  const text = withDetails(gist, rv(subject.resourceVersion), items);
  const type = subject.name ? 'watch' : 'response';
  return { id: `${event.seq} ${to.id}`, event, object: subject, messages: [{ type, from: apiServer, to, text, gist }] };
}

function noteText(event: TraceEvent): string {
  const { gate, component, subject, detail, intents: [intent] = [] } = event;
  if (gate === 'dequeue') return detail?.key ? `start reconciling ${detail.key}` : `dequeue ${subject?.name}`;
  if (!intent) return 'nothing to do';
  if (intent.type === 'bind' && gate === 'schedule') return `filter and score: choose ${intent.node}`;
  if (intent.type === 'changeRole') return `${component} became ${intent.role} in term ${intent.term}`;
  // An identity ends in a random suffix.
  if ('identity' in intent)
    return `${describeIntents({ intents: [{ ...intent, identity: intent.identity.replace(/_.*/, '') }] })}`;
  if (intent.type === 'syncEndpointSlices') {
    const counts = Object.entries({ create: intent.create, update: intent.update, delete: intent.remove });
    const changes = counts.flatMap(([verb, count]) => (count > 0 ? `${verb} ${count}` : []));
    return `EndpointSlices: ${changes.join(', ') || 'no change'}`;
  }
  const text = withShortIds(`${describeIntents(event)}`).replaceAll(' default/', ' ');
  return gate === 'process' ? `${component} ${text}` : text;
}

export function noteRow(event: TraceEvent): Row {
  const actor = actorOf(event);
  const error = errorOf(event);
  const failed = error !== undefined || intentOf(event, 'killed', 'failed', 'cut') !== undefined;
  const gist = event.gate === 'schedule' ? intentOf(event, 'bind')?.type : undefined;
  const message: Message = { type: 'note', from: actor, to: actor, text: noteText(event), gist, failed };
  return { id: `${event.seq} note`, event, object: event.subject, error, messages: [message] };
}
