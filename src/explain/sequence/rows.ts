// The rows of a sequence diagram and their wording. A row has at most one arrow on each side of the API server.

import type { ObjectReference } from '../../base/env/trace.ts';
import { statusText } from '../../base/lib/http/status-text.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { EventAt, TraceEvent } from '../../base/trace/event.ts';
import { errorOf } from '../../base/trace/fields.ts';
import { describeIntents } from '../../base/trace/intent-text.ts';
import { intentOf } from '../../base/trace/intents.ts';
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

const maxNameLength = 32;
/** A longer name keeps this many characters on either side of an ellipsis. */
const nameHeadLength = 17;
const nameTailLength = 14;
const eventNameSuffix = /\.[0-9a-f]+$/;

function nameOf({ kind, name }: ObjectReference): string {
  const short = withShortIds(kind === 'Event' ? name.replace(eventNameSuffix, '') : name);
  const abbreviated =
    short.length > maxNameLength ? `${short.slice(0, nameHeadLength)}…${short.slice(-nameTailLength)}` : short;
  return `${kind} ${abbreviated}`.trim();
}

const rv = (revision: string | undefined) => (revision ? `rv ${revision}` : '');

/** Appends the non-empty details in parentheses. */
function withDetails(text: string, ...details: string[]): string {
  const present = details.filter((detail) => detail !== '');
  return present.length > 0 ? `${text} (${present.join(', ')})` : text;
}

export const changesOf = (request: ApiRequest): string[] => ownTransactions(request)[0]?.write.detail?.changes ?? [];

function listedText({ count, names }: { count: number; names: string[] }): string {
  if (count === 0) return 'no items';
  const ellipsis = count > names.length ? ', …' : '';
  return `${pluralize(count, 'item')}: ${withShortIds(names.join(', '))}${ellipsis}`;
}

function responseText(request: ApiRequest): string {
  const { status = 0, facts } = request;
  const text = `${status} ${facts.reason || statusText(status)}`;
  if (isStale(request)) return `${text} (sent rv ${facts.precondition}, stored rv ${facts.stored})`;
  if (hasFailed(request)) return facts.message ? `${text}: ${facts.message}` : text;
  if (facts.listed) return withDetails(text, listedText(facts.listed));
  if (facts.method === 'GET') return withDetails(text, rv(facts.returned));
  return withDetails(text, rv(revisionWritten(request)) || 'no change');
}

function transactionText({ write, commit }: Transaction, withResponse: boolean): string {
  const operation = write.detail.removes ? 'delete' : 'put';
  if (commit && !withResponse) {
    const result = operation === 'put' ? 'commit' : 'delete';
    return `${result} ${rv(commit.subject?.resourceVersion)}`;
  }
  const [expected] = revisionsCited(write);
  return `${operation} if ${rv(expected) || 'absent'}`;
}

/** Without `withResponse`, a successful write is one row: from the client through the API server to etcd. */
export function requestRows(request: ApiRequest, client: Participant, withResponse: boolean): Row[] {
  const { first, facts, subresource, transactions, response } = request;
  const object = request.object.kind ? request.object : { kind: facts.kind ?? '', name: '' };
  const path = subresource ? `${nameOf(object)}/${subresource}` : nameOf(object);
  const target = `${facts.method} ${path}`;
  const text = withDetails(target, rv(facts.precondition), ...changesOf(request));
  const gist = object.kind === 'Pod' && subresource !== 'binding' ? text : target;
  const rows: Row[] = [];
  const addRow = (part: string, event: TraceEvent, message: Message) => {
    const row: Row = { id: `${event.seq} ${part}`, event, object, messages: [message] };
    rows.push(row);
    return row;
  };

  // The API server's own controllers write without a request.
  let opening: Row | undefined;
  if (facts.method) opening = addRow('request', first, { type: 'request', from: client, to: apiServer, text, gist });

  /** The row of etcd's response to the last transaction, which the response to the client shares. */
  let closing: Row | undefined;
  for (const [i, transaction] of transactions.entries()) {
    closing = undefined;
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
      continue;
    }
    if (i === 0 && opening) opening.messages.push(put);
    else addRow('write', write, put);

    const result = { type: 'response', from: etcd, to: apiServer, failed: !commit } as const;
    if (!commit) {
      // The server writes again, or responds with 409, only after a failed comparison.
      const conflict = request.status === 409 ? response : undefined;
      const outcome = transactions[i + 1]?.write ?? conflict;
      if (outcome) closing = addRow('result', outcome, { ...result, text: 'compare failed' });
    } else if (withResponse) {
      closing = addRow('result', commit, { ...result, text: `commit ${rv(commit.subject?.resourceVersion)}` });
    }
  }

  if (response && withResponse) {
    const reply: Message = {
      type: 'response',
      from: apiServer,
      to: client,
      text: responseText(request),
      failed: hasFailed(request),
    };
    if (closing) closing.messages.push(reply);
    else closing = addRow('response', response, reply);
    closing.error = facts.message;
  }
  return rows;
}

export function watchRow(event: EventAt<'watch event'>, to: Participant): Row {
  const { subject = { kind: '', name: '' }, saw } = event;
  const { type: change, count } = saw;
  const items = count === undefined ? '' : pluralize(count, 'item');
  const gist = `${change} ${nameOf(subject)}`;
  const text = withDetails(gist, rv(subject.resourceVersion), items);
  const type = subject.name ? 'watch' : 'response';
  return { id: `${event.seq} ${to.id}`, event, object: subject, messages: [{ type, from: apiServer, to, text, gist }] };
}

function noteText(event: TraceEvent): string {
  const { gate, component, subject, detail } = event;
  const intent = event.intents?.[0];
  if (gate === 'dequeue') return detail?.key ? `start reconciling ${detail.key}` : `dequeue ${subject?.name}`;
  if (!intent) return 'nothing to do';
  if (intent.type === 'bind' && gate === 'schedule') return `filter and score: choose ${intent.node}`;
  if (intent.type === 'changeRole') return `${component} became ${intent.role} in term ${intent.term}`;
  if ('identity' in intent) {
    // An identity ends in a random suffix.
    const identity = intent.identity.replace(/_.*/, '');
    return describeIntents({ intents: [{ ...intent, identity }] }) ?? '';
  }
  if (intent.type === 'syncEndpointSlices') {
    const counts = Object.entries({ create: intent.create, update: intent.update, delete: intent.remove });
    const changes = counts.filter(([, count]) => count > 0).map(([verb, count]) => `${verb} ${count}`);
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
