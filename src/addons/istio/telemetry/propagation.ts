// The headers that carry telemetry between proxies: B3 and W3C trace context, and the client's metadata.

import { type Random, randomHex } from '../../../base/env/random.ts';
import type { HttpHeaders } from '../../../base/lib/http/message.ts';
import type { MeshRecord, SpanContext } from '../api/records.ts';

const traceIdPattern = /^(?!0+$)(?:[\da-f]{16}){1,2}$/;
const spanIdPattern = /^(?!0+$)[\da-f]{16}$/;
const traceparentPattern =
  /^(?!ff)[\da-f]{2}-(?<traceId>[\da-f]{32})-(?<spanId>[\da-f]{16})-(?<flags>[\da-f]{2})(?:-|$)/;
const sampledBit = 1;

interface ParentSpan {
  traceId?: string;
  spanId?: string;
  sampled?: string;
}

function samplingDecision(flag = ''): boolean | undefined {
  if (['1', 'd', 'true'].includes(flag)) return true;
  if (['0', 'false'].includes(flag)) return false;
  return undefined;
}

function parseB3(header = ''): ParentSpan {
  const [traceId, spanId, sampled] = header.split('-');
  return { traceId, spanId, sampled };
}

function parseTraceparent(header = ''): ParentSpan {
  const { traceId, spanId, flags } = traceparentPattern.exec(header)?.groups ?? {};
  if (!flags) return {};
  return { traceId, spanId, sampled: String(Number.parseInt(flags, 16) & sampledBit) };
}

function findParent(headers: HttpHeaders): ParentSpan | undefined {
  const candidates = [
    parseB3(headers.get('b3')),
    { traceId: headers.get('x-b3-traceid'), spanId: headers.get('x-b3-spanid'), sampled: headers.get('x-b3-sampled') },
    parseTraceparent(headers.get('traceparent')),
  ];
  return candidates.find(({ traceId = '', spanId = '' }) => traceIdPattern.test(traceId) && spanIdPattern.test(spanId));
}

/** Continues the trace in the headers, or starts one, and rewrites them to make this span the next one's parent. */
export function startSpan(headers: HttpHeaders, spanId: string, sampling: number, random: Random): SpanContext {
  const parent = findParent(headers);
  const traceId = parent?.traceId ?? randomHex(random, 32);
  const parentId = parent?.spanId;
  const flag = parent?.sampled ?? headers.get('x-b3-sampled') ?? headers.get('b3');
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
/** The seven fields that `setCaller` joins with "~". */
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
