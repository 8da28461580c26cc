// Assigns each span to an action: the most recent one among its recorded causes.
//
// Timeouts record no cause, so two rules fill the gap. Timer-driven work belongs to the write that set it up, and a
// reaction to a fault belongs to the latest fault of the node or component concerned.

import type { TraceEvent } from '../../base/trace/event.ts';
import { intentOf, intentsOf } from '../../base/trace/intents.ts';
import { processChangeOf } from '../../base/trace/process-change.ts';
import { type ApiRequest, objectKey, revisionWritten } from './request.ts';
import type { Action, TraceIndex } from './trace-index.ts';

/** How long after a fault, in cluster ms, an election or a recovering process counts as reacting to it. */
const reactionTime = 45_000;
/** How much earlier than its cause an event's time may be, in cluster ms. */
const maxSkew = 5000;
/** Bounds the recursion. Callers that visit spans in order of arrival stay far below it. */
const maxDepth = 1000;

/** Whether an event is too early to follow from an action, even allowing for batched reports and clock skew. */
export const precedes = ({ seq, time }: TraceEvent, action: Action): boolean =>
  seq < action.id && time < action.time - maxSkew;

function later(a: Action | undefined, b: Action | undefined): Action | undefined {
  if (!a || !b) return a ?? b;
  return b.id > a.id ? b : a;
}

const withoutNumber = (process: string) => process.replace(/-\d+$/, '');
const targetsOf = (fault: TraceEvent) => [
  fault.component,
  ...intentsOf(fault, 'cut', 'reconnected').map(({ peer }) => peer),
];
const isRecovery = (fault: TraceEvent) => processChangeOf(fault) === 'starts' || processChangeOf(fault) === 'recovers';

/**
 * Returns a memoized lookup by span ID, valid until the index changes. The work that a recovering process catches up
 * on belongs both to the action that asked for it and to the recovery; `focus` decides.
 */
export function attribute(index: TraceIndex, focus?: Action): (spanId: string | undefined) => Action | undefined {
  const known = new Map<string, Action | undefined>(index.actionBySpan);
  const faults = index.actions.filter((action) => action.faults.length > 0);
  let depth = 0;

  /** The latest fault of a matching process before an event, at most `within` cluster ms earlier. */
  const faultOf = (event: TraceEvent, matches: (process: string) => boolean, within = Number.POSITIVE_INFINITY) =>
    faults.findLast(
      (action) =>
        action.id < event.seq &&
        event.time - action.lastTime < within &&
        action.faults.some((fault) => targetsOf(fault).some(matches)),
    );

  /** The fault that an event reacts to, if any. */
  function reaction(event: TraceEvent): Action | undefined {
    const { gate, component, subject } = event;
    if (gate === 'raft' || gate === 'leader') {
      return faultOf(event, (name) => withoutNumber(name) === withoutNumber(component), reactionTime);
    }
    if (intentOf(event, 'markNodeUnknown')) return faultOf(event, (name) => name === subject?.name);
    const recovers = focus?.faults.some((fault) => fault.component === component && isRecovery(fault));
    return recovers ? faultOf(event, (name) => name === component, reactionTime) : undefined;
  }

  /** The action of the write that set up timer-driven work on an object. */
  function timerOrigin({ gate, subject, seq }: TraceEvent): Action | undefined {
    if (!subject) return undefined;
    const origin = index.requestsByObject.get(objectKey(subject))?.findLast((request) => {
      if (request.first.seq >= seq) return false;
      const { method } = request.facts;
      const canStartTimer = gate === 'reconcile' || method === 'POST' || method === 'DELETE';
      return canStartTimer && revisionWritten(request);
    });
    return actionOf(origin?.first.spanId);
  }

  function resolveRequest(request: ApiRequest): Action | undefined {
    const { first, object, user } = request;
    if (focus && precedes(first, focus)) return undefined;

    const isKubeletOnPod = object.kind === 'Pod' && user.startsWith('system:node:');
    if (isKubeletOnPod && index.senderOf(request).length === 0) return timerOrigin(first);

    const isKubeletOnOwnNode = object.kind === 'Node' && user === `system:node:${object.name}`;
    if (isKubeletOnOwnNode) return faultOf(first, (name) => name === object.name, reactionTime);
    return actionOf(first.parentSpanId);
  }

  function resolveStep(spanId: string): Action | undefined {
    const events = index.steps.get(spanId) ?? [];
    const first = events[0];
    const last = events.at(-1);
    if (!first || !last) return undefined;
    let action = faults.length > 0 ? events.map(reaction).reduce(later) : undefined;
    const { causes = [] } = first;
    for (const cause of causes) {
      if ('spanId' in cause) {
        action = later(action, actionOf(cause.spanId));
      } else if ('resourceVersion' in cause) {
        const write = index.requestByRevision.get(cause.resourceVersion);
        action = later(action, actionOf(write?.first.spanId));
      }
    }

    const isTimerDriven = causes.every((cause) => 'reason' in cause);
    return isTimerDriven ? later(action, timerOrigin(last)) : action;
  }

  function actionOf(spanId: string | undefined): Action | undefined {
    if (spanId === undefined || depth > maxDepth) return undefined;
    if (!known.has(spanId)) {
      const request = index.requests.get(spanId);
      // The placeholder ends the recursion if causes form a cycle.
      known.set(spanId, undefined);
      depth++;
      known.set(spanId, request ? resolveRequest(request) : resolveStep(spanId));
      depth--;
    }
    return known.get(spanId);
  }

  return actionOf;
}
