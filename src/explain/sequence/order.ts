// Orders rows by happened-before. Processes report in batches and their clocks differ, so neither arrival nor time is
// enough. This merges the processes' own orders so that no message is received before it is sent.

import { partitionPoint } from '../../base/lib/binary-search.ts';
import { pushTo } from '../../base/lib/maps.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import { isServerEvent } from './request.ts';
import type { Row } from './rows.ts';
import type { TraceIndex } from './trace-index.ts';

/** For each row, the rows of other processes that must precede it. */
function prerequisites(index: TraceIndex, rows: readonly Row[]): Map<Row, Row[]> {
  const byEvent = new Map<TraceEvent | undefined, Row>(rows.map((row) => [row.event, row]));
  const failures = new Map(
    rows.filter((row) => row.error && isServerEvent(row.event)).map((row) => [row.event.parentSpanId, row]),
  );

  function before(event: TraceEvent): (Row | undefined)[] {
    if (event.gate === 'watch event') {
      const revision = event.subject?.resourceVersion ?? '';
      const { transactions = [] } = index.requestByRevision.get(revision) ?? {};
      const source = transactions.find(({ commit }) => commit?.subject?.resourceVersion === revision);
      return [byEvent.get(source?.write), byEvent.get(source?.commit)];
    }
    // A key is requeued only after its request has failed.
    if (!isServerEvent(event)) {
      const spans = (event.causes ?? []).filter((cause) => 'spanId' in cause);
      return spans.map(({ spanId }) => failures.get(spanId));
    }

    const [first, ...rest] = index.steps.get(event.parentSpanId ?? '') ?? [];
    // A reconcile may read before it decides, and decide again between writes. So a read follows the first step of its
    // sender, and a write follows the latest decision.
    const isWrite = index.requests.get(event.spanId)?.facts.method !== 'GET';
    const lastDecision = rest.findLast((step, i) => i === 0 || step.gate === 'bind' || step.time < event.time);
    const sender = isWrite && lastDecision ? lastDecision : first;
    return sender ? [lastRowUpTo(sender)] : [];
  }

  const byProcess = groupByProcess(rows);
  function lastRowUpTo({ component, seq }: TraceEvent): Row | undefined {
    const own = byProcess.get(component) ?? [];
    return own[partitionPoint(own, (row) => row.event.seq <= seq) - 1];
  }

  return new Map(rows.map((row) => [row, before(row.event).filter((other) => other !== undefined)]));
}

function groupByProcess(rows: readonly Row[]): Map<string, Row[]> {
  const groups = new Map<string, Row[]>();
  for (const row of rows) pushTo(groups, row.event.component, row);
  return groups;
}

export function inCausalOrder(index: TraceIndex, rows: readonly Row[]): Row[] {
  const arrived = rows.toSorted((a, b) => a.event.seq - b.event.seq);
  const required = prerequisites(index, arrived);
  // Each process has a stack, with its earliest row on top.
  const stacks = [...groupByProcess(arrived.toReversed()).values()];
  const placed = new Set<Row>();
  const awaited = (row: Row) => required.get(row)?.find((other) => !placed.has(other));

  while (placed.size < arrived.length) {
    const heads: Row[] = [];
    let next: Row | undefined;
    for (const stack of stacks) {
      while (placed.has(stack.at(-1) as Row)) stack.pop();
      const head = stack.at(-1);
      if (!head) continue;
      heads.push(head);
      const isEarliest = !next || head.event.seq < next.event.seq;
      if (isEarliest && !awaited(head)) next = head;
    }
    // etcd's watch can overtake its response, so the API server may record a commit after requests that it caused.
    next ??= heads.map(awaited).find((row) => row?.event.gate === 'committed');
    // Any other cycle is broken at the API server, if possible.
    next ??= heads.find(({ event }) => isServerEvent(event));
    placed.add(next ?? (heads[0] as Row));
  }
  return [...placed];
}
