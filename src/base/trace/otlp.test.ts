import { expect, test } from 'vitest';
import type { TraceEvent } from './event.ts';
import { toOtlp } from './otlp.ts';
import { type PartialEvent, event as unplaced } from './testing/event.ts';

const id = (digit: string, length = 16) => digit.repeat(length);
const event = (change: PartialEvent): TraceEvent => ({
  seq: 1,
  ...unplaced({ time: 1_766_000_000_000, traceId: id('a', 32), spanId: id('1'), ...change }),
});
const pod = { kind: 'Pod', namespace: 'default', name: 'web-1', resourceVersion: '7' };

const log: TraceEvent[] = [
  event({ gate: 'committed', component: 'kube-apiserver-1', spanId: id('2'), time: 1_766_000_000_001, subject: pod }),
  event({
    gate: 'request',
    component: 'kube-apiserver-1',
    spanId: id('2'),
    parentSpanId: id('1'),
    time: 1_766_000_000_002.5,
    detail: { responseStatus: 201, milliseconds: 2.5 },
  }),
  event({
    gate: 'schedule',
    component: 'kube-scheduler-1',
    traceId: id('b', 32),
    spanId: id('3'),
    causes: [{ resourceVersion: '7' }, { resourceVersion: '1' }, { spanId: id('1') }, { reason: 'timer' }],
    saw: { feasible: 2, rejected: 1 },
    intents: [{ type: 'bind', node: 'node-2' }],
  }),
  event({ saw: 0.5 }),
  event({ saw: true }),
];

/** The fields that trace.proto and common.proto name, in JSON's spelling, and how OTLP writes them. */
const shape: Record<string, Record<string, RegExp | string>> = {
  TracesData: { resourceSpans: 'ResourceSpans' },
  ResourceSpans: { resource: 'Resource', scopeSpans: 'ScopeSpans' },
  Resource: { attributes: 'KeyValue' },
  ScopeSpans: { scope: 'InstrumentationScope', spans: 'Span' },
  InstrumentationScope: { name: /./ },
  Span: {
    traceId: /^[0-9a-f]{32}$/,
    spanId: /^[0-9a-f]{16}$/,
    parentSpanId: /^[0-9a-f]{16}$/,
    name: /./,
    kind: /^[1-5]$/,
    startTimeUnixNano: /^\d{19}$/,
    endTimeUnixNano: /^\d{19}$/,
    attributes: 'KeyValue',
    events: 'Event',
    links: 'Link',
  },
  Event: { timeUnixNano: /^\d{19}$/, name: /./, attributes: 'KeyValue' },
  Link: { traceId: /^[0-9a-f]{32}$/, spanId: /^[0-9a-f]{16}$/, attributes: 'KeyValue' },
  KeyValue: { key: /./, value: 'AnyValue' },
  AnyValue: { stringValue: /^/, boolValue: /^(true|false)$/, intValue: /^-?\d+$/, doubleValue: /^-?[\d.e+-]+$/ },
};

function check(message: string, value: object): void {
  for (const [name, field] of Object.entries(value)) {
    const wanted = shape[message]?.[name];
    if (typeof wanted === 'string') for (const each of [field].flat()) check(wanted, each);
    else expect(String(field), `${message}.${name}`).toMatch(wanted ?? /^no such field$/);
  }
}

test('has the shape that OTLP describes', () => {
  const data = toOtlp(log);
  check('TracesData', data);
  const spans = data.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans));
  expect(spans.length).toBe(3);
  for (const { startTimeUnixNano, endTimeUnixNano } of spans)
    expect(BigInt(endTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(startTimeUnixNano));
});

test('exports records as span events, and a causing revision as a link to the span that wrote it', () => {
  const [apiserver, scheduler] = toOtlp(log).resourceSpans;
  expect(apiserver?.resource.attributes).toContainEqual({
    key: 'service.name',
    value: { stringValue: 'kube-apiserver' },
  });
  const [request] = apiserver?.scopeSpans[0]?.spans ?? [];
  expect(request).toMatchObject({ name: 'request Pod', kind: 2, parentSpanId: id('1') });
  expect(request?.events.map(({ name }) => name)).toEqual(['committed', 'request']);
  expect(request?.startTimeUnixNano).toBe('1766000000000000000');
  expect(request?.endTimeUnixNano).toBe('1766000000002500000');
  const links = scheduler?.scopeSpans[0]?.spans[0]?.links;
  expect(links?.map(({ spanId }) => spanId)).toEqual([id('2'), id('1')]);
});
