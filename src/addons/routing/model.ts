// The routing model: what controllers compute and proxies execute. It is JSON, and follows Envoy's structure and names.
// Durations are in milliseconds.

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
  /** "example.com", "*.example.com" (one or more labels) or "*". */
  domains: string[];
  /** The first match wins. */
  routes: Route[];
}

/** The API object that a route was computed from. */
export interface RouteSource {
  apiVersion: string;
  kind: string;
  namespace: string;
  name: string;
  /** For example "spec.rules[0].matches[1]". */
  fieldPath: string;
}

/** The action is the first of `directResponse`, `redirect` and `backends`. Without any, the route responds with 500. */
export interface Route {
  source: RouteSource;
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
}

/** The proxy responds to preflight requests itself. "*" among methods or headers allows whatever is requested. */
export interface CorsPolicy {
  allowOrigins: StringMatch[];
  allowMethods?: string[];
  allowHeaders?: string[];
  exposeHeaders?: string[];
  allowCredentials?: boolean;
  maxAgeSeconds?: number;
}

/** All conditions must hold. */
export interface RouteMatch {
  path?: PathMatch;
  method?: string;
  headers?: NamedMatch[];
  query?: NamedMatch[];
}

/** A regex uses RE2 syntax and must match the whole value. */
interface StringMatch {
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

/** Replaces the whole path, or the part that the route matched. The query is kept. */
export interface PathRewrite {
  type: 'full' | 'prefix';
  value: string;
}

export interface Redirect {
  status: number;
  scheme?: string;
  host?: string;
  /** Defaults to the well-known port of `scheme` if that is set, otherwise to the listener's external port. */
  port?: number;
  path?: PathRewrite;
}

export interface Backend {
  /** Absent for an invalid reference, whose share of requests gets 500. An unknown name gives 503. */
  cluster?: string;
  weight: number;
  /** Applied after the route's changes. */
  requestHeaders?: HeaderChanges;
  responseHeaders?: HeaderChanges;
}

export interface Mirror {
  cluster: string;
  /** From 0 to 100, the default. */
  percent?: number;
}

export interface RetryPolicy {
  /** Attempts after the first. */
  retries: number;
  /** Envoy's conditions, or status codes. */
  on: ('connect-failure' | 'reset' | 'gateway-error' | '5xx' | number)[];
  /** The base of the jittered exponential backoff. Default: 25. */
  backoff?: number;
}

export interface UpstreamCluster {
  name: string;
  /** Ready endpoints only. */
  endpoints: Endpoint[];
  /** Default: least-request. */
  balancer?: 'round-robin' | 'least-request' | 'random';
  /** Default: 10,000. */
  connectTimeout?: number;
  /** Requests in flight beyond this get 503. Default: 1,024. */
  maxRequests?: number;
}

export interface Endpoint {
  ip: string;
  port: number;
  /** "namespace/name", for request records. */
  pod?: string;
}
