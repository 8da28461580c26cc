// Queries on the intents of a trace record.

import type { Intent } from '../env/intent.ts';
import type { TraceRecord } from '../env/trace.ts';

type Planned = Pick<TraceRecord, 'intents'>;
type IntentOf<T extends Intent['type']> = Intent & { type: T };

/** The record's intents of some types. */
export const intentsOf = <T extends Intent['type']>({ intents = [] }: Planned, ...types: T[]): IntentOf<T>[] =>
  intents.filter((intent): intent is IntentOf<T> => types.includes(intent.type as T));

/** The record's first intent of one of some types. */
export const intentOf = <T extends Intent['type']>({ intents }: Planned, ...types: T[]): IntentOf<T> | undefined =>
  intents?.find((intent): intent is IntentOf<T> => types.includes(intent.type as T));

/** Whether a reconcile or pod sync found nothing to do, or an etcd member only applied entries. */
export const isIdle = ({ intents }: Planned): boolean => !intents?.length;

/** The subresource that a write goes to, if any. */
export const subresourceOf = (record: Planned): string | undefined => intentOf(record, 'write')?.subresource;

/** Whether it writes the object itself with this verb, and not a subresource. */
export function isWriteOf(record: TraceRecord, verb: string, kind = record.subject?.kind): boolean {
  const write = intentOf(record, 'write');
  return write?.verb === verb && !write.subresource && record.subject?.kind === kind;
}

/** Kubelets write their Node's status constantly. */
export const isNodeStatus = (record: TraceRecord): boolean =>
  record.subject?.kind === 'Node' && subresourceOf(record) === 'status';

/** Whether a controller maintains legacy Endpoints, which duplicate the EndpointSlices. */
export function isForEndpoints(record: TraceRecord): boolean {
  const write = intentOf(record, 'create', 'update', 'delete', 'updateMetadata');
  if (write?.kind === 'Endpoints') return true;
  const reconcilesEndpoints = record.gate === 'reconcile' && record.subject?.kind === 'Endpoints';
  return reconcilesEndpoints && !intentOf(record, 'syncEndpointSlices', 'text');
}

export const isElected = (record: Planned): boolean => intentOf(record, 'changeRole')?.role === 'leader';
