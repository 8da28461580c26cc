// What a proxy records about each request, and its access log line. Durations are in milliseconds.

import { formatAddress } from '../http/client.ts';
import type { Endpoint, RouteSource, UpstreamCluster } from './model.ts';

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
  | 'DI' // Delay injected
  | 'FI' // Fault injected
  | 'RL' // Rate limited
  | 'SI' // Stream idle timeout
  | 'DC' // Downstream connection termination
  | 'DPE'; // Downstream protocol error

/** Something that a proxy decided about a request or connection, recorded where it was decided. */
export interface Decision {
  type:
    | 'protocol'
    | 'destination'
    | 'fault'
    | 'mirror'
    | 'timeout'
    | 'retry'
    | 'rate-limit'
    | 'connection-pool'
    | 'outlier-detection'
    | 'tls'
    | 'jwt'
    | 'authorization';
  /** A sentence for the user. */
  message: string;
  /** It made the request fail. */
  rejected?: boolean;
  /** Absent for a default. */
  source?: RouteSource;
}

export interface Attempt {
  endpoint: Endpoint;
  /** Since the start of the request. */
  offset: number;
  /** Until the response headers or the error. */
  duration: number;
  status?: number;
  error?: string;
  /** Absent for plain text. */
  tls?: 'ISTIO_MUTUAL' | 'SIMPLE' | 'MUTUAL';
  /** The URI in the server's verified certificate, with "spiffe://". */
  peerIdentity?: string;
}

/** A TCP connection, or one that was refused before any request, has the protocol "TCP" and empty HTTP fields. */
export interface RequestRecord {
  requestId: string;
  /** On the cluster's clock. */
  startTime: number;
  duration: number;
  /** In the mesh. */
  direction?: 'inbound' | 'outbound' | 'gateway';
  /** `peerIdentity` is the URI in the client's certificate, with "spiffe://", if the mesh's CA issued it. */
  downstream: { remote: string; local: string; serverName?: string; peerIdentity?: string };
  method: string;
  authority: string;
  /** Before any rewrite. */
  path: string;
  protocol: string;
  userAgent?: string;
  forwardedFor?: string;
  route?: RouteSource;
  routeName?: string;
  cluster?: string;
  service?: UpstreamCluster['service'];
  decisions: Decision[];
  /** Why the proxy closed a TCP connection, like Envoy's connection termination details. */
  terminationDetails?: string;
  /** Why the last upstream connection failed. */
  transportFailure?: string;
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
