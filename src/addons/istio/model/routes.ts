// Translates the HTTP, TLS and TCP routes of a VirtualService, for sidecars and gateways alike.

import { textOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import type {
  Backend,
  CorsPolicy,
  Fault,
  HeaderChanges,
  Mirror,
  Redirect,
  RetryPolicy,
  Route,
} from '../../routing/model.ts';
import type { HeaderOperations, HttpRetry, HttpRoute, RouteDestination, VirtualService } from '../api/index.ts';
import type { TcpProxy } from '../proxy/config.ts';
import { type HttpRule, httpRules } from './delegates.ts';
import { type Binding, routeMatch, selectsProxy, stringMatch } from './matches.ts';
import type { ProxyScope } from './scope.ts';
import { childOf, milliseconds, sourceOf } from './snapshot.ts';

/** Envoy's other conditions concern HTTP/2, gRPC or retry headers. */
const retryConditions = new Map<string, RetryPolicy['on'][number]>([
  ['5xx', '5xx'],
  ['gateway-error', 'gateway-error'],
  ['reset', 'reset'],
  ['connect-failure', 'connect-failure'],
  ['reset-before-request', 'connect-failure'],
  ['retriable-4xx', 409],
]);

/** An entry of `retryOn` is a status code or a name. Unsupported names yield nothing. */
function parseRetryCondition(condition: string): RetryPolicy['on'] {
  const parsed = Number(condition) || retryConditions.get(condition);
  return parsed ? [parsed] : [];
}

/** Istio retries failed connections twice unless told otherwise, and disables Envoy's idle timeout. */
export function retriesAndTimeouts({ snapshot }: ProxyScope, { retries, timeout }: HttpRoute = {}): Partial<Route> {
  const policy: HttpRetry = retries ?? snapshot.mesh.defaultHttpRetryPolicy ?? { attempts: 2 };
  const timeouts = { timeout: milliseconds(timeout), idleTimeout: 0 };
  if (!policy.attempts) return timeouts;
  const conditions = policy.retryOn?.match(/[^,\s]+/g) ?? ['connect-failure'];
  return {
    ...timeouts,
    perTryTimeout: milliseconds(policy.perTryTimeout),
    retry: {
      retries: policy.attempts,
      on: conditions.flatMap(parseRetryCondition),
      backoff: milliseconds(policy.backoff),
      reusePreviousHosts: policy.retryIgnorePreviousHosts === false || undefined,
    },
  };
}

const pseudoOrHostHeader = /^(:|host$)/i;
const authorityHeader = /^(host|:authority)$/i;

/** Of the pseudo-headers, only the request's authority can be changed, and only by replacing it. */
function headerChanges(
  operations: HeaderOperations | undefined,
  side: 'request' | 'response',
): HeaderChanges | undefined {
  if (!operations) return undefined;
  const isOrdinary = (name: string) => !pseudoOrHostHeader.test(name);
  const fields = (values: Record<string, string> = {}) =>
    Object.entries(values).map(([name, value]) => ({ name, value }));
  const [set, add] = [fields(operations.set), fields(operations.add)];
  const authority = side === 'request' && [...set, ...add].find(({ name }) => authorityHeader.test(name));
  return {
    set: set.filter(({ name }) => isOrdinary(name)).concat(authority ? { ...authority, name: 'host' } : []),
    add: add.filter(({ name }) => isOrdinary(name)),
    remove: operations.remove?.filter(isOrdinary),
  };
}

const headersOf = ({ headers }: Pick<HttpRoute, 'headers'>) => ({
  requestHeaders: headerChanges(headers?.request, 'request'),
  responseHeaders: headerChanges(headers?.response, 'response'),
});

/** A single destination gets all traffic whatever its weight. */
function backendsOf(
  scope: ProxyScope,
  { owner, source }: ReturnType<HttpRule['origin']>,
  port: number,
  destinations: RouteDestination[] = [],
): Backend[] {
  return destinations
    .map((each, index) => ({
      cluster: scope.clusterFor(each.destination, owner, port),
      weight: destinations.length === 1 ? 100 : (each.weight ?? 0),
      source: { ...source, fieldPath: `${source.fieldPath}[${index}]` },
      ...headersOf(each),
    }))
    .filter(({ weight }) => weight > 0);
}

function mirrorsOf(scope: ProxyScope, { route, origin }: HttpRule, port: number): Mirror[] | undefined {
  const percentage = route.mirrorPercentage ?? { value: route.mirrorPercent ?? route.mirror_percent ?? 100 };
  const { owner, source } = origin(route.mirror ? 'mirror' : 'mirrors');
  const mirrors = route.mirror ? [{ destination: route.mirror, percentage }] : route.mirrors;
  return mirrors?.map((mirror, index) => ({
    cluster: scope.clusterFor(mirror.destination, owner, port),
    source: route.mirror ? source : { ...source, fieldPath: `${source.fieldPath}[${index}]` },
    percent: mirror.percentage ? (mirror.percentage.value ?? 0) : 100,
  }));
}

/** As in Istio, a fault without a percentage affects no request. */
function faultOf({ route: { fault }, origin }: HttpRule): Fault | undefined {
  if (!fault) return undefined;
  const { delay, abort } = fault;
  const duration = milliseconds(delay?.fixedDelay);
  return {
    source: origin('fault').source,
    delay: duration ? { duration, percent: delay?.percentage?.value ?? delay?.percent ?? 0 } : undefined,
    abort: abort?.httpStatus ? { status: abort.httpStatus, percent: abort.percentage?.value ?? 0 } : undefined,
  };
}

function corsOf({ corsPolicy }: HttpRoute): CorsPolicy | undefined {
  if (!corsPolicy) return undefined;
  const { allowOrigin = [], allowOrigins, maxAge = '', unmatchedPreflights, ...unchangedFields } = corsPolicy;
  const age = parseDuration(maxAge);
  return {
    ...unchangedFields,
    // Envoy allows every origin if a matcher accepts the literal "*".
    allowOrigins: (allowOrigins ?? allowOrigin.map((exact) => ({ exact })))
      .map(stringMatch)
      .map((match) => (match.value === '*' ? stringMatch({}) : match)),
    maxAgeSeconds: age && Math.floor(age / 1000),
    forwardUnmatchedPreflights: unmatchedPreflights !== 'IGNORE',
  };
}

const prefixRewrite = (value?: string) => (value ? { type: 'prefix' as const, value } : undefined);

const redirectOf = (redirect: NonNullable<HttpRoute['redirect']>, port: number): Redirect => ({
  status: redirect.redirectCode || 301,
  scheme: redirect.scheme || undefined,
  host: redirect.authority || undefined,
  port: redirect.port || (redirect.derivePort === 'FROM_REQUEST_PORT' ? port : undefined),
  keepPort: true,
  path: redirect.uri ? { type: 'full', value: redirect.uri } : prefixRewrite(redirect.prefixRewrite),
});

function rewriteOf({ rewrite }: HttpRoute): Route['rewrite'] {
  if (!rewrite) return undefined;
  const { uri, uriRegexRewrite: regex } = rewrite;
  const host = rewrite.authority || undefined;
  if (regex) return { host, path: { type: 'regex', pattern: regex.match ?? '', value: regex.rewrite ?? '' } };
  return { host, path: prefixRewrite(uri) };
}

function actionOf(scope: ProxyScope, rule: HttpRule, port: number): Partial<Route> {
  const { route } = rule;
  if (route.redirect) return { redirect: redirectOf(route.redirect, port) };
  if (route.directResponse) {
    const { status, body } = route.directResponse;
    return { directResponse: { status, body: body?.bytes ? textOfBase64(body.bytes) : body?.string } };
  }
  return {
    backends: backendsOf(scope, rule.origin('route'), port, route.route),
    rewrite: rewriteOf(route),
    mirrors: mirrorsOf(scope, rule, port),
    ...retriesAndTimeouts(scope, route),
  };
}

const translateRule = (scope: ProxyScope, rule: HttpRule, port: number): Route => ({
  source: rule.source,
  name: (rule.match.name ? `${rule.route.name ?? ''}.${rule.match.name}` : rule.route.name) || undefined,
  match: routeMatch(rule.match),
  ...headersOf(rule.route),
  ...actionOf(scope, rule, port),
  fault: faultOf(rule),
  cors: corsOf(rule.route),
});

/** Empty if no rule applies to this proxy and listener. Rules after one that matches every request are omitted. */
export const httpRoutes = (scope: ProxyScope, virtualService: VirtualService, binding: Binding): Route[] =>
  scope.isolated(virtualService, () => {
    const routes: Route[] = [];
    for (const rule of httpRules(scope.snapshot, virtualService)) {
      if (!selectsProxy(rule.match, virtualService, scope.workload, binding)) continue;
      const route = scope.measured(virtualService, translateRule(scope, rule, binding.port));
      routes.push(route);
      if (isCatchAll(route)) break;
    }
    return routes;
  });

export function isCatchAll({ match: { path, headers, withoutHeaders, query, claims } = {} }: Route): boolean {
  const anyPath =
    !path || (path.type === 'prefix' && path.value === '/') || (path.type === 'regex' && path.value === '.*');
  return anyPath && !headers && !withoutHeaders && !query && !claims;
}

interface ConnectionRoute {
  serverNames?: string[];
  destinationSubnets?: string[];
  tcp: TcpProxy;
}

/** One entry for each TLS or TCP match that applies to this proxy and listener. */
export const connectionRoutes = (
  scope: ProxyScope,
  owner: VirtualService,
  kind: 'tls' | 'tcp',
  binding: Binding,
): ConnectionRoute[] =>
  scope.isolated(owner, () =>
    (owner.spec?.[kind] ?? []).flatMap(({ match, route }, index) => {
      const source = sourceOf(owner, `spec.${kind}[${index}]`);
      return (match?.length ? match : [{}])
        .filter((each) => selectsProxy(each, owner, scope.workload, binding))
        .map(({ sniHosts, destinationSubnets }) => {
          const backends = backendsOf(scope, { owner, source: childOf(source, 'route') }, binding.port, route);
          return scope.measured(owner, { serverNames: sniHosts, destinationSubnets, tcp: { source, backends } });
        });
    }),
  );
