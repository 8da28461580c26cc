// The VirtualService kind. Durations are strings such as "0.5s".

import type { IstioObject } from './common.ts';

export type VirtualService = IstioObject<{
  /** Empty in a delegate. */
  hosts?: string[];
  /** Default: "mesh", which stands for all sidecars. */
  gateways?: string[];
  exportTo?: string[];
  http?: HttpRoute[];
  tls?: L4Route[];
  tcp?: L4Route[];
}>;

export interface HttpRoute {
  name?: string;
  match?: HttpMatchRequest[];
  route?: RouteDestination[];
  redirect?: {
    uri?: string;
    authority?: string;
    port?: number;
    derivePort?: 'FROM_PROTOCOL_DEFAULT' | 'FROM_REQUEST_PORT';
    prefixRewrite?: string;
    scheme?: string;
    redirectCode?: number;
  };
  directResponse?: { status: number; body?: { string?: string; bytes?: string } };
  delegate?: { name?: string; namespace?: string };
  rewrite?: { uri?: string; authority?: string; uriRegexRewrite?: { match?: string; rewrite?: string } };
  timeout?: string;
  retries?: HttpRetry;
  fault?: {
    delay?: { fixedDelay?: string; exponentialDelay?: string; percentage?: Percent; percent?: number };
    abort?: { httpStatus?: number; grpcStatus?: string; http2Error?: string; percentage?: Percent };
  };
  mirror?: Destination;
  mirrors?: { destination: Destination; percentage?: Percent }[];
  mirrorPercentage?: Percent;
  mirrorPercent?: number;
  mirror_percent?: number;
  corsPolicy?: {
    allowOrigin?: string[];
    allowOrigins?: StringMatch[];
    allowMethods?: string[];
    allowHeaders?: string[];
    exposeHeaders?: string[];
    maxAge?: string;
    allowCredentials?: boolean;
    unmatchedPreflights?: 'UNSPECIFIED' | 'FORWARD' | 'IGNORE';
  };
  headers?: Headers;
}

interface Percent {
  value?: number;
}

/** Without a field, it tests for presence. */
export interface StringMatch {
  exact?: string;
  prefix?: string;
  regex?: string;
}

/** Conditions that select the proxies and listeners which get a route. They are not evaluated per request. */
export interface ProxyMatch {
  port?: number;
  sourceLabels?: Record<string, string>;
  sourceNamespace?: string;
  gateways?: string[];
}

export interface HttpMatchRequest extends ProxyMatch {
  name?: string;
  uri?: StringMatch;
  ignoreUriCase?: boolean;
  scheme?: StringMatch;
  method?: StringMatch;
  authority?: StringMatch;
  headers?: Record<string, StringMatch>;
  withoutHeaders?: Record<string, StringMatch>;
  queryParams?: Record<string, StringMatch>;
}

/** A TCP route or, with `sniHosts`, a TLS route. */
export interface L4Route {
  match?: (ProxyMatch & { destinationSubnets?: string[]; sniHosts?: string[] })[];
  route?: RouteDestination[];
}

export interface RouteDestination {
  destination: Destination;
  weight?: number;
  headers?: Headers;
}

export interface Destination {
  host: string;
  subset?: string;
  port?: { number?: number };
}

interface Headers {
  request?: HeaderOperations;
  response?: HeaderOperations;
}

export interface HeaderOperations {
  set?: Record<string, string>;
  add?: Record<string, string>;
  remove?: string[];
}

export interface HttpRetry {
  attempts?: number;
  perTryTimeout?: string;
  retryOn?: string;
  retryIgnorePreviousHosts?: boolean;
  backoff?: string;
}
