// What a proxy records about each request, and its access log line. Durations are in milliseconds.

import { formatAddress } from '../http/client.ts';
import type { Endpoint, RouteSource } from './model.ts';

/** Envoy's response flags. */
export type ResponseFlag =
  | 'NR' // No route
  | 'NC' // No cluster
  | 'UH' // No healthy upstream
  | 'UO' // Upstream overflow
  | 'UF' // Upstream connection failure
  | 'UC' // Upstream connection termination
  | 'UPE' // Upstream protocol error
  | 'UT' // Upstream request timeout
  | 'URX' // Retry limit exceeded
  | 'SI' // Stream idle timeout
  | 'DC' // Downstream connection termination
  | 'DPE'; // Downstream protocol error

export interface Attempt {
  endpoint: Endpoint;
  /** Since the start of the request. */
  offset: number;
  /** Until the response headers or the error. */
  duration: number;
  status?: number;
  error?: string;
}

export interface RequestRecord {
  requestId: string;
  /** On the cluster's clock. */
  startTime: number;
  duration: number;
  downstream: { remote: string; local: string; serverName?: string };
  method: string;
  authority: string;
  /** Before any rewrite. */
  path: string;
  protocol: string;
  userAgent?: string;
  forwardedFor?: string;
  route?: RouteSource;
  cluster?: string;
  attempts: Attempt[];
  /** 0 if the client disconnected before the response. */
  status: number;
  flags: ResponseFlag[];
  /** What produced the response, like Envoy's response code details. */
  details: string;
  bytesReceived: number;
  bytesSent: number;
}

/** The fields of Istio's default format. The upstream transport failure and local address are always "-". */
export function accessLogLine(record: RequestRecord): string {
  const quoted = (text?: string) => JSON.stringify(text || '-');
  const { route, downstream } = record;
  const attempt = record.attempts.at(-1);
  return [
    `[${new Date(record.startTime).toISOString()}]`,
    quoted(`${record.method} ${record.path} ${record.protocol}`),
    record.status,
    record.flags.join(',') || '-',
    record.details,
    '- "-"',
    record.bytesReceived,
    record.bytesSent,
    record.duration,
    attempt?.status ? attempt.duration : '-',
    ...[record.forwardedFor, record.userAgent, record.requestId, record.authority].map(quoted),
    quoted(attempt && formatAddress(attempt.endpoint)),
    record.cluster ?? '-',
    '-',
    downstream.local,
    downstream.remote,
    downstream.serverName?.replace(/[^\w.-]/g, '_') ?? '-',
    route ? [route.kind.toLowerCase(), route.namespace, route.name, route.fieldPath].join('/') : '-',
  ].join(' ');
}
