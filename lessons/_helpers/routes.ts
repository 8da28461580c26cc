// Assertions about where Ingresses and HTTPRoutes send requests, using the translation of their controllers. They
// evaluate a request from each class that the rules can distinguish. Only regular expressions are sampled.

import type { Gateway, HTTPRoute } from '../../src/addons/gateway-api/api.ts';
import type { ResolvedListener } from '../../src/addons/gateway-api/model/gateway.ts';
import { virtualHosts } from '../../src/addons/gateway-api/model/proxy-config.ts';
import { targetKey } from '../../src/addons/gateway-api/model/references.ts';
import { translateRoutes } from '../../src/addons/gateway-api/model/routes.ts';
import type { Snapshot } from '../../src/addons/gateway-api/model/snapshot.ts';
import { type Site, sitesOf } from '../../src/addons/ingress-nginx/routes.ts';
import type { NamedMatch, Route, RouteMatch } from '../../src/addons/routing/model.ts';
import { selectRoute } from '../../src/addons/routing/route-table.ts';
import { HttpHeaders } from '../../src/base/lib/http/message.ts';
import type { Ingress, Service } from '../../src/kubernetes/api/generated/types.ts';
import type { Look } from '../../src/lessons/check.ts';
import { all, must, read, same } from './criteria.ts';
import { gatewayApiPath } from './gateway.ts';
import { has } from './queries.ts';

export const isBelow = (path: string, prefix = ''): boolean => `${path}/`.startsWith(prefix.replace(/\/*$/, '/'));

const wordsOf = (pattern: string) => pattern.match(/[\w-]+/g) ?? [];

const literalPath = /^\/[\w/.~%-]*$/;

/** A literal path itself, or paths made from the words of a regular expression. */
function samplePaths(pattern: string): string[] {
  if (literalPath.test(pattern)) return [pattern];
  const words = wordsOf(pattern);
  return [words.join('/'), ...words].map((path) => `/${path}`);
}

/** Each path that a pattern names, and paths beside and below it. */
function pathsAround(patterns: string[]): Set<string> {
  const literals = patterns.flatMap(samplePaths);
  return new Set(
    ['/', ...literals].flatMap((path) => {
      const stem = path.replace(/\/+$/, '');
      return [stem || '/', `${stem}/`, `${path}x`, `${stem}/other`, `${stem}/other/page-1.html`];
    }),
  );
}

/** The controller also accepts the deprecated annotation. */
export async function hasIngressClass(look: Look, name: string | undefined, wanted: string): Promise<void> {
  const { metadata, spec } = await read(look, 'Ingress', name);
  same("The Ingress's class", spec?.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'], wanted);
}

/** Names each backend "SERVICE:PORT", because the controller's routes keep only the name. */
function withPorts(ingress: Ingress, services: Service[]): Ingress {
  const copy = structuredClone(ingress);
  const paths = copy.spec?.rules?.flatMap(({ http }) => http?.paths ?? []) ?? [];
  for (const service of [copy.spec?.defaultBackend?.service, ...paths.map(({ backend }) => backend.service)]) {
    if (!service) continue;
    const { number, name } = service.port ?? {};
    const ports = services.find(({ metadata }) => metadata.name === service.name)?.spec.ports;
    const namedPort = ports?.find((each) => each.name === name);
    const port = number ?? namedPort?.port ?? name;
    service.name += `:${port}`;
  }
  return copy;
}

function matchesPattern(pattern: string, path: string): boolean {
  try {
    return new RegExp(`^${pattern.replaceAll('(?i)', '')}`, 'i').test(path);
  } catch {
    return false;
  }
}

/** The route that nginx selects for a request. */
function ingressRoute(sites: Site[], host: string, path: string) {
  const siteNamed = (name: string) => sites.find((each) => each.host === name);
  const wildcard = host.replace(/^[^.]+/, '*');
  const site = siteNamed(host) ?? siteNamed(wildcard) ?? siteNamed('');
  const routes = site?.routes.toSorted((a, b) => b.path.length - a.path.length) ?? [];
  return (
    routes.find((each) => each.kind === 'Exact' && each.path === path) ??
    routes.find((each) =>
      each.kind === 'Regex' ? matchesPattern(each.path, path) : each.kind === 'Prefix' && isBelow(path, each.path),
    )
  );
}

/** The sites of an Ingress by itself, and together with the others in its namespace. */
async function ingressSites(look: Look, name: string | undefined): Promise<{ subject: string; sites: Site[] }[]> {
  const own = await read(look, 'Ingress', name);
  const services = await all(look, 'Service');
  const others = (await all(look, 'Ingress')).filter(
    ({ metadata, spec }) => metadata.name !== name && (spec?.ingressClassName ?? 'nginx') === 'nginx',
  );
  const sites = (...ingresses: Ingress[]) =>
    sitesOf({ ingresses: ingresses.map((each) => withPorts(each, services)), services: [], slices: [] });
  const otherNames = others.map(({ metadata }) => metadata.name).join(', ');
  return [
    { subject: `The Ingress ${name}`, sites: sites(own) },
    { subject: `Another Ingress (${otherNames})`, sites: sites(own, ...others) },
  ];
}

/** Asserts where all paths `below` a prefix, and all `others`, are sent: to "SERVICE:PORT" or "nowhere". */
export async function ingressSends(
  look: Look,
  name: string | undefined,
  host: string,
  prefix: string,
  backends: { below?: string; others?: string },
) {
  for (const { subject, sites } of await ingressSites(look, name)) {
    const patterns = sites.flatMap(({ routes }) => routes.map((each) => each.path));
    for (const path of pathsAround([prefix, ...patterns])) {
      const wanted = isBelow(path, prefix) ? backends.below : backends.others;
      if (!wanted) continue;
      const route = ingressRoute(sites, host, path);
      const found = route?.service || 'nowhere';
      const cause = route?.kind === 'Regex' ? ' With rewrite-target or use-regex, paths are regular expressions.' : '';
      must(found === wanted, `${subject} routes ${host}${path} to ${found}; expected ${wanted}.${cause}`);
      must(!route?.shut, `${subject} has an annotation that restricts access to ${host}${path}.`);
      must(!route?.canary, `${subject} is a canary for ${host}${path}.`);
    }
  }
}

export async function ingressServesOnly(look: Look, name: string | undefined, host: string): Promise<void> {
  for (const { subject, sites } of await ingressSites(look, name)) {
    const extra = sites.find((each) => each.host !== host && (each.host || each.routes.length > 0));
    must(!extra, `${subject} serves ${extra?.host || 'every host'}; expected only ${host}.`);
  }
}

/** Such as "shop/web:80", or "shop/v1:80 (90%) and shop/v2:80 (10%)". */
export function describeShares(backends: readonly { cluster?: string; weight: number }[]): string {
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  const shares = new Map<string, number>();
  for (const { cluster = 'an invalid backend', weight } of backends) {
    shares.set(cluster, (shares.get(cluster) ?? 0) + weight);
  }
  const parts = [...shares].map(([name, weight]) => {
    if (weight === total) return name;
    const percent = (100 * weight) / total;
    const rounded = Number(percent.toFixed(1));
    return `${name} (${rounded}%)`;
  });
  return parts.sort().join(' and ') || 'nowhere';
}

function destinationOf(route: Route | undefined): string {
  if (route?.redirect) return 'a redirect';
  const mirrors = route?.mirrors?.map(({ cluster }) => `, with a copy to ${cluster}`) ?? [];
  return describeShares(route?.backends ?? []) + mirrors.join('');
}

/** The values that meet the conditions and no others. Each regular expression adds variants. */
function valuesFor(conditions: NamedMatch[] = []): Record<string, string>[] {
  const base = Object.fromEntries(conditions.map(({ name, value }) => [name, value]));
  const variants = conditions
    .filter(({ type }) => type === 'regex')
    .flatMap(({ name, value }) =>
      ['other', ...wordsOf(value)]
        .flatMap((word) => [word, `${word}x`, `x${word}`])
        .map((each) => ({ ...base, [name]: each })),
    );
  return [base, ...variants];
}

interface GatewayExpectation {
  host: string;
  /** The path prefix and the header that `backend` depends on. */
  prefix?: string;
  header?: Record<string, string>;
  /** In the format of `describeShares`. Undefined leaves the request to another criterion. */
  backend(path: string, headers: Record<string, string>): string | undefined;
}

/** Conditions are never negated, so a match that wins for any request also wins for one with nothing else in it. */
function* requestsFor(matches: RouteMatch[], { prefix = '/', header }: GatewayExpectation) {
  const paths = pathsAround([prefix, ...matches.map(({ path }) => path?.value ?? '/')]);
  const unnamed = ['GET', 'POST', 'PUT', 'DELETE'].find((each) => !matches.some(({ method }) => method === each));
  const unconditional: RouteMatch = {};
  for (const match of [unconditional, ...matches]) {
    const method = match.method ?? unnamed ?? 'PROPFIND';
    const headerConditions = match.headers?.map((each) => ({ ...each, name: each.name.toLowerCase() }));
    const queries = valuesFor(match.query).map((each) => new URLSearchParams(each).toString());
    for (const fields of valuesFor(headerConditions)) {
      for (const query of queries) {
        for (const path of paths) {
          const target = query ? `${path}?${query}` : path;
          yield { method, path, target, fields };
          yield { method, path, target, fields: { ...fields, ...header } };
        }
      }
    }
  }
}

/** Asserts where an HTTPRoute sends all requests, by itself and together with the other routes of a Gateway. */
export async function httpRouteSends(
  look: Look,
  gateway: string,
  name: string | undefined,
  expected: GatewayExpectation,
) {
  const { ns } = look.values;
  const { host } = expected;
  const routes = await look.list<HTTPRoute>('/apis/gateway.networking.k8s.io/v1/httproutes');
  const own = routes.find(({ metadata }) => metadata.namespace === ns && metadata.name === name);
  must(own, `There is no HTTPRoute named ${name} in the namespace ${ns}.`);
  const attached = routes.filter((route) =>
    route.status?.parents.some(
      (status) => targetKey(status.parentRef, route) === `${ns}/${gateway}` && has({ status }, 'Accepted'),
    ),
  );
  const parent = await look.get<Gateway>(gatewayApiPath(`gateways/${gateway}`, ns));
  const spec = parent?.spec.listeners.find(({ port }) => port === 80);
  must(spec && attached.includes(own), `The HTTPRoute ${name} is not attached to port 80 of the Gateway ${gateway}.`);
  const backends: Partial<Snapshot> = {
    services: await look.list<Service>('/api/v1/services'),
    backendTlsPolicies: [],
    allowAllBackends: true,
  };

  for (const group of [[own], attached]) {
    const listener = { spec, routes: group } as ResolvedListener;
    const hosts = virtualHosts(listener, [listener], (each) => translateRoutes(backends as Snapshot, each));
    const matches = hosts.flatMap((each) => each.routes).flatMap(({ match }) => match ?? []);
    for (const { method, path, target, fields } of requestsFor(matches, expected)) {
      const wanted = expected.backend(path, fields);
      if (!wanted) continue;
      const route = selectRoute(
        { port: 80, virtualHosts: hosts },
        { method, target, headers: new HttpHeaders({ ...fields, host }) },
      );
      const found = destinationOf(route);
      const headers = Object.entries(fields)
        .map(([key, value]) => ` with ${key}: ${value}`)
        .join(' and');
      must(
        found === wanted,
        `The HTTPRoute ${route?.source.name ?? name} sends ${method} ${host}${target}${headers} to ${found}; expected ${wanted}.`,
      );
    }
  }
}
