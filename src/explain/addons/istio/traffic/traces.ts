// Assembles traces. Spans are joined only by the IDs in propagated headers, never by timing.

import type { MeshRecord } from '../../../../addons/istio/api/records.ts';
import { pluralize } from '../../../../base/lib/pluralize.ts';
import { podOf } from './calls.ts';
import { formatLatency, reporterLabel } from './labels.ts';

export interface Trace {
  id: string;
  root: MeshRecord;
  /** The spans, sorted by start time. */
  spans: MeshRecord[];
}

interface WaterfallRow {
  record: MeshRecord;
  depth: number;
  /** The time since the start of the trace. */
  offset: number;
  /** The parts of the span that no child covers. */
  exclusive: { start: number; duration: number }[];
  selfTime: number;
}

interface TraceNote {
  text: string;
  /** The first of the other traces that it mentions. */
  traceId?: string;
}

function rootsOf(spans: readonly MeshRecord[]): MeshRecord[] {
  const ids = new Set<string | undefined>(spans.map(({ id }) => id));
  return spans.filter(({ span }) => !ids.has(span?.parentId));
}

/** Newest first. */
export function listTraces(records: readonly MeshRecord[]): Trace[] {
  const sampled = records.filter(({ span }) => span?.sampled).sort((a, b) => a.startTime - b.startTime);
  return [...Map.groupBy(sampled, ({ span }) => span!.traceId)]
    .map(([id, spans]) => ({ id, spans, root: rootsOf(spans)[0] ?? spans[0]! }))
    .reverse();
}

/** Depth first. A span never starts before its parent, whatever the clocks of their nodes say. */
export function waterfall({ spans, root }: Trace): WaterfallRow[] {
  const children = Map.groupBy(spans, ({ span }) => span?.parentId);
  const rows: WaterfallRow[] = [];
  function place(record: MeshRecord, depth: number, earliest: number): WaterfallRow {
    const offset = Math.max(record.startTime - root.startTime, earliest);
    const row: WaterfallRow = { record, depth, offset, exclusive: [], selfTime: 0 };
    rows.push(row);
    const end = offset + record.duration;
    let covered = offset;
    const addGap = (until: number) => {
      if (until <= covered) return;
      row.exclusive.push({ start: covered, duration: until - covered });
      row.selfTime += until - covered;
    };
    for (const child of children.get(record.id) ?? []) {
      const start = place(child, depth + 1, offset).offset;
      addGap(Math.min(start, end));
      covered = Math.max(covered, start + child.duration);
    }
    addGap(end);
    return row;
  }
  for (const each of rootsOf(spans)) place(each, 0, 0);
  return rows;
}

export function describeSlowest(rows: readonly WaterfallRow[]): string {
  const [slowest] = rows.toSorted((a, b) => b.selfTime - a.selfTime);
  if (!slowest?.selfTime) return '';
  const { record, selfTime } = slowest;
  const name = reporterLabel(record);
  const place =
    record.direction === 'inbound' ? name : `the call from ${name} to ${record.service?.name ?? record.authority}`;
  const delay = record.flags.includes('DI') ? ', where a delay was injected' : '';
  return `The longest self time is ${formatLatency(selfTime)}, in ${place}${delay}.`;
}

const lacksContext = ({ direction, span }: MeshRecord) =>
  direction === 'outbound' && span !== undefined && !span.parentId;

const sentWhileHandling = (sent: MeshRecord, handled: MeshRecord) =>
  handled.direction === 'inbound' &&
  podOf(sent) === podOf(handled) &&
  sent.startTime >= handled.startTime &&
  sent.startTime <= handled.startTime + handled.duration;

const propagationAdvice = 'An application must copy `traceparent` or the `x-b3-*` headers to its own requests.';

/**
 * Evidence that a trace is incomplete. Overlap in time does not prove that two requests are related, so a note that
 * rests on it is worded as a possibility.
 */
export function traceNotes({ spans, root }: Trace, records: readonly MeshRecord[]): TraceNote[] {
  const notes: TraceNote[] = [];
  const traceOf = (all: readonly MeshRecord[]) => all.find(({ span }) => span?.sampled)?.span?.traceId;

  const strays = records.filter(
    (each) => each.id !== root.id && lacksContext(each) && spans.some((span) => sentWhileHandling(each, span)),
  );
  for (const [name, sent] of Map.groupBy(strays, reporterLabel)) {
    const proven = sent.filter(({ requestId }) => spans.some((span) => span.requestId === requestId));
    const text =
      proven.length > 0
        ? `The trace is broken at ${name}, which sent ${pluralize(proven.length, 'request')} with this request's ID but without trace headers.`
        : `The trace may be broken at ${name}: during its span it sent ${pluralize(sent.length, 'request')} without trace headers, which a proxy cannot attribute.`;
    notes.push({ text: `${text} ${propagationAdvice}`, traceId: traceOf([...proven, ...sent]) });
  }

  const handled = lacksContext(root)
    ? records.filter((each) => each.span && !spans.includes(each) && sentWhileHandling(root, each))
    : [];
  if (handled.length > 0) {
    notes.push({
      text: `This may be part of a broken trace: ${reporterLabel(root)} sent the request without trace headers while it was handling another. ${propagationAdvice}`,
      traceId: traceOf(handled),
    });
  }

  const orphans = rootsOf(spans).filter(({ span }) => span?.parentId).length;
  if (orphans > 0) {
    notes.push({
      text: `The parent of ${pluralize(orphans, 'span')} is missing. It has not ended, is no longer stored, or was not created by a proxy.`,
    });
  }

  const parents = new Set(spans.map(({ span }) => span?.parentId));
  const unanswered = spans.filter(
    ({ id, attempts }) => !parents.has(id) && attempts.some(({ tls, status }) => tls === 'ISTIO_MUTUAL' && status),
  );
  if (unanswered.length > 0) {
    notes.push({
      text: `The server span of ${pluralize(unanswered.length, 'call')} is not available, so its time counts as the client's self time.`,
    });
  }
  return notes;
}
