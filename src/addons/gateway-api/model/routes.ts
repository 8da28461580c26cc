// Translates HTTPRoutes into routes and clusters of the routing model, whatever their parent is.

import { parseDuration } from '../../../base/lib/go-duration.ts';
import { apiVersionOf, keyOf } from '../../../kubernetes/client/index.ts';
import { serviceEndpoints } from '../../routing/endpoints.ts';
import type {
  Backend,
  CorsPolicy,
  Mirror,
  NamedMatch,
  PathRewrite,
  Route,
  RouteMatch,
  UpstreamCluster,
} from '../../routing/model.ts';
import {
  type BackendReference,
  type HTTPRoute,
  type HTTPRouteFilter,
  type HTTPRouteMatch,
  type HTTPRouteRule,
  httpRoutes,
  type PathModifier,
  type ValueMatch,
} from '../api.ts';
import { type ResolvedBackend, resolveBackend } from './references.ts';
import { backendRefsOf, isUnknownFilter, ruleError } from './rules.ts';
import { isProblem, type Snapshot } from './snapshot.ts';

const matchTypes = { Exact: 'exact', PathPrefix: 'segmentPrefix', RegularExpression: 'regex' } as const;
const matchAll: HTTPRouteMatch = { path: { type: 'PathPrefix', value: '/' } };

const clusterName = ({ service, port }: ResolvedBackend) => `${keyOf(service)}:${port.port}`;

function translateMatch({ path, method, headers = [], queryParams = [] }: HTTPRouteMatch): RouteMatch {
  const named = ({ type, name, value }: ValueMatch): NamedMatch => ({ type: matchTypes[type], name, value });
  // Of header names that differ only in case, the first counts.
  const names = headers.map(({ name }) => name.toLowerCase());
  return {
    path: { type: matchTypes[path.type], value: path.value },
    method,
    headers: headers.filter(({ name }, index) => names.indexOf(name.toLowerCase()) === index).map(named),
    query: queryParams.map(named),
  };
}

function translatePath(path: PathModifier | undefined): PathRewrite | undefined {
  if (!path) return undefined;
  if (path.replacePrefixMatch !== undefined) return { type: 'prefix', value: path.replacePrefixMatch };
  return { type: 'full', value: path.replaceFullPath || '/' };
}

function translateCors({ allowOrigins = [], maxAge, ...rest }: NonNullable<HTTPRouteFilter['cors']>): CorsPolicy {
  const patterns = allowOrigins.map((origin) => origin.replaceAll('.', '[.]').replace('*', '.+'));
  return { ...rest, allowOrigins: patterns.map((value) => ({ type: 'regex', value })), maxAgeSeconds: maxAge };
}

/** The settings of all filters in one object. Only mirrors and extensions may be repeated. */
const merge = (filters: HTTPRouteFilter[] = []): Partial<HTTPRouteFilter> => Object.assign({}, ...filters);

function translateAction(
  snapshot: Snapshot,
  route: HTTPRoute,
  rule: HTTPRouteRule,
  nameOf: typeof clusterName,
): Omit<Route, 'source' | 'match'> {
  const clusterOf = (reference: BackendReference) => {
    const backend = resolveBackend(snapshot, route, reference);
    return isProblem(backend) ? undefined : nameOf(backend);
  };
  const { requestRedirect: redirect, urlRewrite: rewrite, ...filters } = merge(rule.filters);
  if (rule.filters?.some(isUnknownFilter)) return { directResponse: { status: 500 } };
  const backends = (rule.backendRefs ?? [])
    .filter(({ weight }) => weight > 0)
    .map((reference): Backend => {
      const own = merge(reference.filters);
      return {
        cluster: reference.filters?.some(isUnknownFilter) ? undefined : clusterOf(reference),
        weight: reference.weight,
        requestHeaders: own.requestHeaderModifier,
        responseHeaders: own.responseHeaderModifier,
      };
    });
  const mirrors = (rule.filters ?? []).flatMap(({ requestMirror: mirror }): Mirror[] => {
    const cluster = mirror && clusterOf(mirror.backendRef);
    if (!cluster) return [];
    const { fraction, percent } = mirror;
    return [{ cluster, percent: fraction ? (100 * fraction.numerator) / fraction.denominator : percent }];
  });
  return {
    requestHeaders: filters.requestHeaderModifier,
    responseHeaders: filters.responseHeaderModifier,
    redirect: redirect && {
      status: redirect.statusCode,
      scheme: redirect.scheme,
      host: redirect.hostname,
      port: redirect.port,
      path: translatePath(redirect.path),
    },
    rewrite: rewrite && { host: rewrite.hostname, path: translatePath(rewrite.path) },
    backends,
    mirrors,
    cors: filters.cors && translateCors(filters.cors),
    timeout: parseDuration(rule.timeouts?.request ?? '0s'),
    perTryTimeout: parseDuration(rule.timeouts?.backendRequest ?? '0s'),
  };
}

/** The specification leaves the rank of regular expressions open. This is Envoy Gateway's. */
const pathRank = ['segmentPrefix', 'regex', 'exact'];

/** The criteria that rank matches. The first one that differs decides, and the higher value wins. */
const precedence: ((match: RouteMatch) => number)[] = [
  ({ path }) => pathRank.indexOf(path?.type ?? ''),
  ({ path }) => path?.value.replace(/\/$/, '').length ?? 0,
  ({ method }) => (method ? 1 : 0),
  ({ headers }) => headers?.length ?? 0,
  ({ query }) => query?.length ?? 0,
];

const byPrecedence = ({ match: a = {} }: Route, { match: b = {} }: Route) =>
  precedence.map((rank) => rank(b) - rank(a)).find(Boolean) ?? 0;

const ageKey = (route: HTTPRoute) => `${route.metadata.creationTimestamp} ${keyOf(route)}`;

/** One route per match, in order of precedence. Ties go to the oldest HTTPRoute, then by name, then by rule order. */
export function translateRoutes(snapshot: Snapshot, routes: readonly HTTPRoute[], nameOf = clusterName): Route[] {
  const translate = (route: HTTPRoute) => {
    const { namespace = '', name } = route.metadata;
    const source = { apiVersion: apiVersionOf(httpRoutes), kind: httpRoutes.kind, namespace, name };
    return route.spec.rules.flatMap((rule, ruleIndex) => {
      if (ruleError(rule)) return [];
      const action = translateAction(snapshot, route, rule, nameOf);
      return (rule.matches.length > 0 ? rule.matches : [matchAll]).map((match, index) => ({
        source: { ...source, fieldPath: `spec.rules[${ruleIndex}].matches[${index}]` },
        match: translateMatch(match),
        ...action,
      }));
    });
  };
  return routes
    .toSorted((a, b) => (ageKey(a) < ageKey(b) ? -1 : 1))
    .flatMap(translate)
    .sort(byPrecedence);
}

function translateBackend({ endpointSlices }: Snapshot, backend: ResolvedBackend): UpstreamCluster {
  const { namespace, name } = backend.service.metadata;
  const slices = endpointSlices.filter(
    ({ metadata }) => metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === name,
  );
  return { name: clusterName(backend), endpoints: serviceEndpoints(slices, backend.port) };
}

/** One cluster for each Service port that the routes may send requests to. */
export function translateClusters(snapshot: Snapshot, routes: readonly HTTPRoute[]): UpstreamCluster[] {
  const backends = routes
    .flatMap((route) => backendRefsOf(route).map((reference) => resolveBackend(snapshot, route, reference)))
    .flatMap((backend) => (isProblem(backend) ? [] : [[clusterName(backend), backend] as const]));
  return [...new Map(backends).values()].map((backend) => translateBackend(snapshot, backend));
}
