// The headers that carry telemetry between proxies: B3 and W3C trace context, and the client's metadata.

import { type Random, randomHex } from '../../../env/random.ts';
import type { HttpHeaders } from '../../../lib/http/message.ts';
import type { MeshRecord, SpanContext } from '../api/records.ts';

const traceIdPattern = /^(?!0+$)(?:[\da-f]{16}){1,2}$/;
const spanIdPattern = /^(?!0+$)[\da-f]{16}$/;
const traceparentPattern = /^(?!ff)[\da-f]{2}-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})(?:-|$)/;

const samplingDecision = (flag = '') =>
  /^(1|d|true)$/.test(flag) ? true : /^(0|false)$/.test(flag) ? false : undefined;

/** Continues the trace in the headers, or starts one, and rewrites them to make this span the next one's parent. */
export function startSpan(headers: HttpHeaders, spanId: string, sampling: number, random: Random): SpanContext {
  const w3c = traceparentPattern.exec(headers.get('traceparent') ?? '');
  const candidates = [
    headers.get('b3')?.split('-') ?? [],
    ['traceid', 'spanid', 'sampled'].map((field) => headers.get(`x-b3-${field}`)),
    w3c ? [w3c[1], w3c[2], String(Number.parseInt(w3c[3]!, 16) & 1)] : [],
  ];
  const [traceId = randomHex(random, 32), parentId, flag = headers.get('x-b3-sampled') ?? headers.get('b3')] =
    candidates.find(([trace = '', span = '']) => traceIdPattern.test(trace) && spanIdPattern.test(span)) ?? [];
  const sampled = samplingDecision(flag) ?? random.next() * 100 < sampling;
  const context = { traceId: traceId.padStart(32, '0'), parentId, sampled };

  headers.delete('b3');
  headers.set('x-b3-traceid', traceId);
  headers.set('x-b3-spanid', spanId);
  if (parentId) headers.set('x-b3-parentspanid', parentId);
  else headers.delete('x-b3-parentspanid');
  headers.set('x-b3-sampled', sampled ? '1' : '0');
  headers.set('traceparent', `00-${context.traceId}-${spanId}-${sampled ? '01' : '00'}`);
  return context;
}

/** Istio's header, with an encoding of our own. It labels telemetry, and is never used for authorization. */
const metadataHeader = 'x-envoy-peer-metadata';
const metadataPattern = /^[\w.-]{0,253}(?:~[\w.-]{0,253}){6}$/;

type Caller = NonNullable<MeshRecord['caller']>;

export function setCaller(
  headers: HttpHeaders,
  ip: string,
  { namespace, pod, name, app, version, recordId }: Caller,
): void {
  headers.set(metadataHeader, [ip, namespace, pod, name, app, version, recordId].join('~'));
}

/** Removes the header. It is ignored if it comes from another address, as when a pod without a sidecar forwards it. */
export function takeCaller(headers: HttpHeaders, sourceIp: string, mtls: boolean): Caller | undefined {
  const value = headers.get(metadataHeader) ?? '';
  headers.delete(metadataHeader);
  if (!metadataPattern.test(value)) return undefined;
  const [ip, namespace = '', pod = '', name = '', app = '', version = '', recordId = ''] = value.split('~');
  return mtls || ip === sourceIp ? { namespace, pod, name, app, version, recordId } : undefined;
}
