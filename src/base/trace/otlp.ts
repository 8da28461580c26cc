// Exports the causal log in OTLP's JSON encoding of TracesData, which collectors, Jaeger and Tempo read.
// https://github.com/open-telemetry/opentelemetry-proto, trace/v1/trace.proto;
// https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding
//
// Each span becomes an OTLP span, with its records as events. A cause that is a revision or another span becomes a
// link.

import type { Json } from '../env/env.ts';
import type { Cause } from '../env/trace.ts';
import { getOrInsert, pushTo } from '../lib/maps.ts';
import type { TraceEvent } from './event.ts';

type Value = { stringValue: string } | { boolValue: boolean } | { doubleValue: number } | { intValue: string };

interface KeyValue {
  key: string;
  value: Value;
}

/** OTLP's SPAN_KIND_INTERNAL and SPAN_KIND_SERVER. */
const SpanKind = { Internal: 1, Server: 2 } as const;
type SpanKind = (typeof SpanKind)[keyof typeof SpanKind];

interface Span {
  traceId: string;
  spanId: string;
  parentSpanId?: string;
  name: string;
  kind: SpanKind;
  startTimeUnixNano: string;
  endTimeUnixNano: string;
  attributes: KeyValue[];
  events: { timeUnixNano: string; name: string; attributes: KeyValue[] }[];
  links: { traceId: string; spanId: string; attributes: KeyValue[] }[];
}

export interface TracesData {
  resourceSpans: {
    resource: { attributes: KeyValue[] };
    scopeSpans: { scope: { name: string }; spans: Span[] }[];
  }[];
}

/** @param events in the order of the log */
export function toOtlp(events: readonly TraceEvent[]): TracesData {
  const commits = new Map<string, TraceEvent>();
  const traces = new Map<string, string>();
  /** Component -> span -> events. */
  const components = new Map<string, Map<string, TraceEvent[]>>();
  for (const event of events) {
    const { component, spanId, traceId, gate, subject } = event;
    traces.set(spanId, traceId);
    if (gate === 'committed' && subject?.resourceVersion) commits.set(subject.resourceVersion, event);
    const spans = getOrInsert(components, component, () => new Map<string, TraceEvent[]>());
    pushTo(spans, spanId, event);
  }

  function linkTo(spanId: string | undefined, attributes: KeyValue[]) {
    if (!spanId) return undefined;
    const traceId = traces.get(spanId);
    return traceId ? { traceId, spanId, attributes } : undefined;
  }

  function linkOf(cause: Cause) {
    if ('reason' in cause) return undefined;
    if ('spanId' in cause) return linkTo(cause.spanId, []);
    const commit = commits.get(cause.resourceVersion);
    return linkTo(commit?.spanId, attributesOf({ 'k8s.resource_version': cause.resourceVersion }));
  }

  function linksOf(spanEvents: readonly TraceEvent[]): Span['links'] {
    const causes = spanEvents.flatMap((event) => event.causes ?? []);
    return causes.map(linkOf).filter((link) => link !== undefined);
  }

  return {
    resourceSpans: [...components].map(([component, spans]) => ({
      resource: {
        attributes: attributesOf({ 'service.name': component.replace(/-\d+$/, ''), 'service.instance.id': component }),
      },
      scopeSpans: [
        {
          scope: { name: 'drydock' },
          spans: [...spans.values()].map((spanEvents) => ({ ...spanOf(spanEvents), links: linksOf(spanEvents) })),
        },
      ],
    })),
  };
}

function spanOf(spanEvents: readonly TraceEvent[]): Omit<Span, 'links'> {
  // A request is recorded with its response, after its writes.
  const first = spanEvents.find(({ gate }) => gate === 'request') ?? (spanEvents[0] as TraceEvent);
  const durationMs = first.gate === 'request' ? first.detail.milliseconds : 0;
  const parentSpanId = spanEvents.find((event) => event.parentSpanId)?.parentSpanId;
  const subject = spanEvents.find((event) => event.subject)?.subject;
  const times = [first.time - durationMs, ...spanEvents.map(({ time }) => time)];
  return {
    traceId: first.traceId,
    spanId: first.spanId,
    ...(parentSpanId ? { parentSpanId } : {}),
    name: subject?.kind ? `${first.gate} ${subject.kind}` : first.gate,
    kind: first.gate === 'request' ? SpanKind.Server : SpanKind.Internal,
    startTimeUnixNano: nanoseconds(Math.min(...times)),
    endTimeUnixNano: nanoseconds(Math.max(...times)),
    attributes: attributesOf({
      'k8s.object.kind': subject?.kind,
      'k8s.namespace.name': subject?.namespace,
      'k8s.object.name': subject?.name,
    }),
    events: spanEvents.map(({ time, gate, intents, saw, detail, subject: about }) => ({
      timeUnixNano: nanoseconds(time),
      name: gate,
      attributes: attributesOf({
        intents: intents as Json | undefined,
        saw,
        detail,
        'k8s.resource_version': about?.resourceVersion,
      }),
    })),
  };
}

/** OTLP encodes 64-bit integers as strings, because JSON numbers would lose precision. */
const nanoseconds = (milliseconds: number) => String(BigInt(Math.round(milliseconds * 1000)) * 1000n);

function attributesOf(values: Readonly<Record<string, Json | undefined>>): KeyValue[] {
  const attributes: KeyValue[] = [];
  for (const [key, value] of Object.entries(values)) {
    if (value !== undefined && value !== null) attributes.push({ key, value: anyValueOf(value) });
  }
  return attributes;
}

function anyValueOf(value: NonNullable<Json>): Value {
  if (typeof value === 'boolean') return { boolValue: value };
  if (typeof value === 'number') {
    return Number.isSafeInteger(value) ? { intValue: String(value) } : { doubleValue: value };
  }
  return { stringValue: typeof value === 'string' ? value : JSON.stringify(value) };
}
