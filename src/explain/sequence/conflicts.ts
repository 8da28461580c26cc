// Finds the parts of each 409 Conflict: the read, the competing write that made it stale, and the retry.

import type { TraceEvent } from '../../base/trace/event.ts';
import { clientOf } from './participants.ts';
import { type ApiRequest, isInteractive, isRead, isStale, objectKey, revisionWritten } from './request.ts';
import type { TraceIndex } from './trace-index.ts';

export interface Conflict {
  rejected: ApiRequest;
  /** The first write after the version that was sent, and the one that made the stored version. */
  competing: ApiRequest[];
  /** The client's next write of the same sort to the object. */
  retry: ApiRequest | undefined;
  /** A controller's reconcile after the failed one, which may find nothing left to do. */
  requeued: readonly TraceEvent[] | undefined;
}

export function findConflicts(index: TraceIndex): Conflict[] {
  const stale = [...index.requests.values()].filter(isStale);
  if (stale.length === 0) return [];

  const stepsByCause = new Map<string | undefined, TraceEvent[]>();
  for (const events of index.steps.values()) {
    for (const cause of events[0]?.causes ?? []) {
      if ('spanId' in cause) stepsByCause.set(cause.spanId, events);
    }
  }

  return stale.map((rejected) => {
    const requeued = stepsByCause.get(rejected.first.parentSpanId);
    const retry = findRetry(index, rejected, requeued?.[0]);
    return { rejected, competing: findCompeting(index, rejected), retry, requeued: retry ? undefined : requeued };
  });
}

function findCompeting(index: TraceIndex, { object, facts }: ApiRequest): ApiRequest[] {
  const sentVersion = Number(facts.precondition);
  const isOutdated = sentVersion < Number(facts.stored);
  const latest = index.requestByRevision.get(facts.stored ?? '');
  if (!isOutdated || !latest) return [];

  const requests = index.requestsByObject.get(objectKey(object));
  const first = requests?.find((other) => Number(revisionWritten(other)) > sentVersion);
  return first && first !== latest ? [first, latest] : [latest];
}

function findRetry(index: TraceIndex, rejected: ApiRequest, requeued: TraceEvent | undefined): ApiRequest | undefined {
  const client = clientOf(index, rejected).id;
  const rejectedAt = rejected.response?.seq ?? 0;
  const requests = index.requestsByObject.get(objectKey(rejected.object));
  const next = requests?.find(
    (other) =>
      other.first.seq > rejectedAt &&
      other.facts.method === rejected.facts.method &&
      other.subresource === rejected.subresource &&
      clientOf(index, other).id === client,
  );
  if (!next || !requeued) return next;

  // A write from a reconcile later than the requeued one is not a retry.
  const senderStart = index.senderOf(next)[0]?.seq ?? 0;
  return senderStart <= requeued.seq ? next : undefined;
}

/** The conflicts in which a request that matches takes part, with the earlier and later attempts of the same client. */
export function conflictsInvolving(all: readonly Conflict[], matches: (request: ApiRequest) => boolean): Conflict[] {
  const attempts = new Set<ApiRequest>();
  // The forward pass finds later attempts, and the backward pass earlier ones.
  for (const { rejected, competing, retry } of [...all, ...all.toReversed()]) {
    const own = retry ? [rejected, retry] : [rejected];
    const isInvolved = competing.some(matches) || own.some((each) => attempts.has(each) || matches(each));
    if (!isInvolved) continue;
    for (const each of own) attempts.add(each);
  }
  return all.filter(({ rejected }) => attempts.has(rejected));
}

/**
 * The request from which a client had the resourceVersion that it sent: a GET that is not `taken` by another write,
 * or an earlier write of the same reconcile. Undefined if it came from a watch or a list.
 */
export function sourceOfVersion(
  index: TraceIndex,
  write: ApiRequest,
  taken: (read: ApiRequest) => boolean,
): ApiRequest | undefined {
  const { precondition } = write.facts;
  if (!precondition) return undefined;
  return index.requestsByObject.get(objectKey(write.object))?.findLast((other) => {
    if (other.first.seq >= write.first.seq || other.user !== write.user) return false;
    const isSameSpan = other.first.parentSpanId === write.first.parentSpanId;
    if (isRead(other)) return isSameSpan && other.facts.returned === precondition && !taken(other);
    return isSameSpan && !isInteractive(write) && revisionWritten(other) === precondition;
  });
}
