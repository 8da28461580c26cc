// Reduces all causes of an event (TraceLog.why) to a single chain, with one row per decision. It follows each
// component's trigger back to the nearest user action, and omits earlier and concurrent events.

import { isYours, type TraceEvent } from '../../base/trace/event.ts';
import { isIdle, subresourceOf } from '../../base/trace/intents.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { narrate } from './narrate.ts';

export interface CausalChainRow {
  /** A sentence. */
  text: string;
  event: TraceEvent;
}

/**
 * The best direct cause: the component's previous step, else what it observed, else the last change to its object's
 * spec.
 */
function reasonFor(log: TraceLog, event: TraceEvent): TraceEvent | undefined {
  const origin = event.gate === 'reconcile' ? log.originOf(event) : undefined;
  if (origin) return origin;
  const causes = log.causesOf(event);
  const inSpan = causes.filter((cause) => cause.spanId === event.spanId || cause.spanId === event.parentSpanId);
  return inSpan.at(-1) ?? causes.at(-1) ?? lastSpecChange(log, event);
}

/** A kubelet also syncs its pods unprompted; the cause is then the last write that was not a status update. */
function lastSpecChange(log: TraceLog, event: TraceEvent): TraceEvent | undefined {
  const { kind, namespace, name } = event.subject ?? {};
  if (!kind || !name || event.gate === 'committed') return undefined;
  return log
    .events({ gates: ['committed'], subject: { kind, name, ...(namespace ? { namespace } : {}) } })
    .filter((commit) => commit.time <= event.time && subresourceOf(commit) !== 'status')
    .at(-1);
}

/** The path of reasons, first cause first. It begins with the user's change if one led here. */
function pathTo(log: TraceLog, event: TraceEvent): TraceEvent[] {
  const path = [event];
  if (isYours(event)) return path;
  const seen = new Set(path);
  for (let at = reasonFor(log, event); at && !seen.has(at); at = reasonFor(log, at)) {
    path.push(at);
    seen.add(at);
    if (isYours(at)) break;
  }
  return path.reverse();
}

/** At most `max` rows that lead to an event, the first cause on top. */
export function causalChain(log: TraceLog, event: TraceEvent, max = 6): CausalChainRow[] {
  const rows: CausalChainRow[] = [];
  for (const each of pathTo(log, event).filter(deservesRow)) {
    const text = narrate(each, log);
    // Of a repeating cycle, only the last occurrence is shown.
    const before = rows.findIndex((row) => row.text === text);
    if (before >= 0) rows.splice(before, 1);
    rows.push({ text, event: each });
  }
  if (rows.length <= max) return rows;
  // Keep the first cause, and fill the remaining rows with the latest ones.
  const latest = rows.slice(1 - max);
  return [rows[0]!, ...latest];
}

function deservesRow(event: TraceEvent): boolean {
  switch (event.gate) {
    case 'committed':
      return isYours(event);
    case 'reconcile':
    case 'sync pod':
      return !isIdle(event);
    case 'schedule':
    case 'container':
      return true;
    default:
      return false;
  }
}
