// What an add-on's proxy records about each request. Durations are in milliseconds.

import type { RouteMatch } from './model.ts';

/** The API object that a route or policy was computed from. */
export interface RouteSource {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  /** For example "spec.rules[0].matches[1]". */
  fieldPath: string;
}

export interface Endpoint {
  /** In the mesh it may be a DNS name, which is resolved for each connection. */
  ip: string;
  port: number;
  /** "namespace/name", for request records. */
  pod?: string;
  /** It has a sidecar that accepts mutual TLS. */
  mtls?: boolean;
  /** For telemetry: the workload's name, and its canonical service and revision. */
  workload?: { name: string; app?: string; version?: string };
}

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
  /** Set only by mesh proxies. */
  direction?: 'inbound' | 'outbound' | 'gateway';
  /** `peerIdentity` is the URI in the client's certificate, with "spiffe://", if the mesh's CA issued it. */
  downstream: { remote: string; local: string; serverName?: string; peerIdentity?: string };
  method: string;
  authority: string;
  /** Before any rewrite. */
  path: string;
  /** The path sent to the endpoint, if it was rewritten. */
  rewrittenPath?: string;
  scheme?: string;
  protocol: string;
  userAgent?: string;
  forwardedFor?: string;
  route?: RouteSource;
  routeName?: string;
  /** Without a route: the first routes of its host or, if there are none, one of each object on the listener. */
  unmatched?: { routes: { source: RouteSource; match?: RouteMatch }[]; otherHosts?: string[] };
  cluster?: string;
  service?: { host: string; name: string; namespace: string };
  decisions: Decision[];
  /** Why the proxy closed a TCP connection, like Envoy's connection termination details. */
  terminationDetails?: string;
  /** Why the last upstream connection failed. */
  transportFailure?: string;
  attempts: Attempt[];
  /** 0 if the client disconnected before the response. */
  status: number;
  /** A redirect's Location header. */
  location?: string;
  /** It failed or was redirected, and the configuration for its host has changed since. */
  outdated?: boolean;
  flags: ResponseFlag[];
  /** What produced the response, like Envoy's response code details. */
  details: string;
  bytesReceived: number;
  bytesSent: number;
}
