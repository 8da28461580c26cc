// The routing model: what controllers compute and proxies execute. It is JSON, and follows Envoy's structure and names.
// Durations are in milliseconds.

import type { Endpoint, RouteSource } from './request-record.ts';

export type { Endpoint, RouteSource };

export interface ProxyConfig {
  listeners: Listener[];
  clusters: UpstreamCluster[];
}

export interface Listener {
  port: number;
  /** Terminates TLS with the entry that best matches the client's SNI. Without a match, the handshake fails. */
  tls?: TlsHost[];
  virtualHosts: VirtualHost[];
  /** The port that clients connect to, if a Service maps it. Used in redirects. */
  externalPort?: number;
  /** Replaces the Server header of responses. */
  serverHeader?: string;
  /** The rate limit for requests whose route and virtual host have none. */
  rateLimit?: RateLimit;
}

/** A request whose Host matches a different entry than its connection's SNI gets 421. */
export interface TlsHost {
  /** Patterns as in VirtualHost. Only "*" matches a client without SNI. */
  domains: string[];
  /** The certificate chain, in PEM. */
  certificate: string;
  privateKey: string;
}

/** Only the best match is used: an exact name, then the longest wildcard, then "*". Case and port are ignored. */
export interface VirtualHost {
  name?: string;
  /** The rate limit for routes that have none. */
  rateLimit?: RateLimit;
  /** "example.com", "*.example.com" (one or more labels) or "*". */
  domains: string[];
  /** The first match wins. */
  routes: Route[];
}

/** The action is the first of `directResponse`, `redirect` and `backends`. Without any, the route responds with 500. */
export interface Route {
  source: RouteSource;
  /** The route's name in the access log. */
  name?: string;
  match?: RouteMatch;
  requestHeaders?: HeaderChanges;
  responseHeaders?: HeaderChanges;
  directResponse?: { status: number; body?: string };
  redirect?: Redirect;
  backends?: Backend[];
  rewrite?: { host?: string; path?: PathRewrite };
  mirrors?: Mirror[];
  /** Covers all attempts and the response body. Absent or 0: no timeout. */
  timeout?: number;
  /** Covers one attempt, until its response headers arrive. Absent or 0: no timeout. */
  perTryTimeout?: number;
  /** The longest time without progress in either direction. Default: 300,000; 0 disables it. */
  idleTimeout?: number;
  retry?: RetryPolicy;
  cors?: CorsPolicy;
  fault?: Fault;
  rateLimit?: RateLimit;
}

/** Percentages are from 0 to 100. A delay comes before an abort, and does not count towards the route's timeout. */
export interface Fault {
  source: RouteSource;
  delay?: { percent: number; duration: number };
  abort?: { percent: number; status: number };
}

interface TokenBucket {
  maxTokens: number;
  tokensPerFill: number;
  fillInterval: number;
}

/** Envoy's local rate limit. Each proxy has one bucket for each listener, virtual host or route that has a limit. */
export interface RateLimit extends TokenBucket {
  source: RouteSource;
  statPrefix: string;
  /** The share of requests that take a token, and the share of those without one that are rejected. From 0 to 100. */
  enabledPercent: number;
  enforcedPercent: number;
  /** Default: 429. */
  status?: number;
  /** The header changes in responses to rejected requests. */
  responseHeaders?: HeaderChanges;
  /** Adds x-ratelimit-limit, -remaining and -reset to responses. */
  rateLimitHeaders?: boolean;
}

/** The proxy responds to preflight requests itself. "*" among methods or headers allows whatever is requested. */
export interface CorsPolicy {
  allowOrigins: StringMatch[];
  allowMethods?: string[];
  allowHeaders?: string[];
  exposeHeaders?: string[];
  allowCredentials?: boolean;
  maxAgeSeconds?: number;
  /** Sends preflight requests from other origins to the backend, which is Istio's default. */
  forwardUnmatchedPreflights?: boolean;
}

/** All conditions must hold. */
export interface RouteMatch {
  path?: PathMatch;
  method?: string;
  /** Whether exact and prefix matches of the path ignore case. */
  ignorePathCase?: boolean;
  /** Also ":authority", ":method", ":scheme" and ":path". The prefix "" tests for presence. */
  headers?: NamedMatch[];
  /** None of these may match. */
  withoutHeaders?: NamedMatch[];
  query?: NamedMatch[];
  /** Claims of the verified JWT. A list matches if one of its items does. */
  claims?: (StringMatch & { path: string[]; invert?: boolean })[];
}

/** A regex uses RE2 syntax and must match the whole value. */
export interface StringMatch {
  type: 'exact' | 'prefix' | 'regex';
  value: string;
}

/** The segment prefix "/a" (or "/a/") matches "/a" and "/a/b", but not "/ab". */
export type PathMatch = StringMatch | { type: 'segmentPrefix'; value: string };

export interface NamedMatch extends StringMatch {
  name: string;
}

/** Applied in the order remove, set, add. Framing and hop-by-hop headers cannot be changed. */
export interface HeaderChanges {
  set?: { name: string; value: string }[];
  add?: { name: string; value: string }[];
  remove?: string[];
}

/**
 * Replaces the whole path, the part that the route matched, or each match of `pattern`, whose groups are \1 to \9 in
 * `value`. The query is kept.
 */
export type PathRewrite =
  { type: 'full' | 'prefix'; value: string } | { type: 'regex'; pattern: string; value: string };

export interface Redirect {
  status: number;
  scheme?: string;
  host?: string;
  /** Defaults to the well-known port of `scheme` if that is set, otherwise to the listener's external port. */
  port?: number;
  /** Uses Envoy's default for `port` instead: the port in `host` if that is set, or else that of the Host header. */
  keepPort?: boolean;
  path?: PathRewrite;
}

export interface Backend {
  /** Absent for an invalid reference, whose share of requests gets 500. An unknown name gives 503. */
  cluster?: string;
  weight: number;
  source?: RouteSource;
  /** Applied after the route's changes. */
  requestHeaders?: HeaderChanges;
  responseHeaders?: HeaderChanges;
}

export interface Mirror {
  cluster: string;
  source?: RouteSource;
  /** The percentage of requests to mirror, from 0 to 100. Default: 100. */
  percent?: number;
}

export interface RetryPolicy {
  /** Attempts after the first. */
  retries: number;
  /** Envoy's conditions, or status codes. */
  on: ('connect-failure' | 'reset' | 'gateway-error' | '5xx' | number)[];
  /** The base of the jittered exponential backoff. Default: 25. */
  backoff?: number;
  /** By default, a retry prefers an endpoint that has not been tried. */
  reusePreviousHosts?: boolean;
}

export interface UpstreamCluster {
  name: string;
  /** The DestinationRule or its subset, or else the Service or ServiceEntry. */
  source?: RouteSource;
  /** The service that telemetry reports. `host` is fully qualified. */
  service?: { host: string; name: string; namespace: string };
  /** Connects to the address that the client dialled. An endpoint with that address supplies `pod` and `mtls`. */
  originalDestination?: boolean;
  /** Ready endpoints only. */
  endpoints: Endpoint[];
  /** Default: least-request. */
  balancer?: 'round-robin' | 'least-request' | 'random';
  /** Default: 10,000. */
  connectTimeout?: number;
  /** Consistent hashing. Requests without the key use `balancer`. */
  hash?: HashPolicy;
  /** Requests in flight beyond this get 503. Default and maximum: 1,024. */
  maxRequests?: number;
  pool?: ConnectionPool;
  outlierDetection?: OutlierDetection;
  /** Absent: plain text. */
  tls?: UpstreamTls;
}

export type HashPolicy =
  | { type: 'header' | 'query'; name: string }
  /** With a `ttl`, the proxy sets a missing cookie; 0 makes it a session cookie. */
  | { type: 'cookie'; name: string; path?: string; ttl?: number }
  | { type: 'source-ip' };

/** Envoy's circuit breakers. A limit that is absent or 0 does not apply. */
interface ConnectionPool {
  source: RouteSource;
  maxConnections?: number;
  /** Requests that wait for a connection, including one that is being opened. */
  maxPendingRequests?: number;
  maxRequestsPerConnection?: number;
  /** Retries in flight. */
  maxRetries?: number;
  /** The idle timeout for pooled HTTP connections. Default: 60,000. */
  idleTimeout?: number;
  /** The idle timeout for proxied TCP connections. Default: one hour; 0 disables it. */
  tcpIdleTimeout?: number;
}

/** A threshold of 0 is disabled. */
export interface OutlierDetection {
  source: RouteSource;
  consecutive5xxErrors: number;
  consecutiveGatewayErrors: number;
  /** If set, connection failures and timeouts count only towards this threshold. */
  consecutiveLocalOriginFailures?: number;
  interval: number;
  baseEjectionTime: number;
  maxEjectionPercent: number;
  /** With a smaller share of healthy endpoints, ejected ones are used too. */
  minHealthPercent: number;
}

export interface UpstreamTls {
  /** As in a DestinationRule. AUTO is ISTIO_MUTUAL for endpoints with `mtls`, and plain text for the others. */
  mode: 'AUTO' | 'ISTIO_MUTUAL' | 'SIMPLE' | 'MUTUAL' | 'DISABLE';
  source?: RouteSource;
  sni?: string;
  /** The server's certificate must have one of these URIs or DNS names. */
  subjectAltNames?: string[];
  insecureSkipVerify?: boolean;
  /** For SIMPLE and MUTUAL: PEM, or the absolute path of a file in the proxy's container. */
  caCertificates?: string;
  certificate?: string;
  privateKey?: string;
}
