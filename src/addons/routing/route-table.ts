// Selects the virtual host and the route for a request.

import { fieldValue } from '../../base/lib/http/head.ts';
import { type HttpRequest, hostnameOf, pathOf, queryOf } from '../../base/lib/http/message.ts';
import type { Listener, NamedMatch, PathMatch, Route, RouteMatch } from './model.ts';
import { matchesRegex } from './regex.ts';

interface MatchContext {
  scheme?: string;
  claims?: Record<string, unknown>;
}

export const withoutTrailingSlash = (path: string): string => path.replace(/\/$/, '');

export function matchesString(match: PathMatch, text: unknown, request: HttpRequest): boolean {
  if (typeof text !== 'string') return false;
  switch (match.type) {
    case 'exact':
      return text === match.value;
    case 'prefix':
      return text.startsWith(match.value);
    case 'segmentPrefix':
      return `${text}/`.startsWith(`${withoutTrailingSlash(match.value)}/`);
    case 'regex':
      return matchesRegex(match, text, request);
  }
}

function headerOf(request: HttpRequest, name: string, { scheme }: MatchContext): string | undefined {
  if (name === ':scheme') return scheme;
  if (name === ':method') return request.method;
  if (name === ':path') return request.target;
  return fieldText(request.headers.get(name === ':authority' ? 'host' : name));
}

function matchesPath({ path, ignorePathCase }: RouteMatch, request: HttpRequest): boolean {
  if (!path) return true;
  if (!ignorePathCase || path.type === 'regex') return matchesString(path, pathOf(request), request);
  return matchesString({ ...path, value: path.value.toLowerCase() }, pathOf(request).toLowerCase(), request);
}

function claimValues({ claims }: MatchContext, path: string[]): unknown[] {
  const child = (parent: unknown, key: string) =>
    parent && typeof parent === 'object' && Object.hasOwn(parent, key) ? Reflect.get(parent, key) : undefined;
  return [path.reduce<unknown>(child, claims)].flat();
}

function matchesRequest(match: RouteMatch, request: HttpRequest, context: MatchContext): boolean {
  const { method, headers = [], withoutHeaders = [], query = [], claims = [] } = match;
  const hasHeader = (header: NamedMatch) => matchesString(header, headerOf(request, header.name, context), request);
  const matchesClaim = (claim: (typeof claims)[number]) => {
    const found = claimValues(context, claim.path).some((value) => matchesString(claim, value, request));
    return claim.invert ? !found : found;
  };
  return (
    (!method || method === request.method) &&
    matchesPath(match, request) &&
    headers.every(hasHeader) &&
    !withoutHeaders.some(hasHeader) &&
    query.every((parameter) => matchesString(parameter, queryOf(request).get(parameter.name), request)) &&
    claims.every(matchesClaim)
  );
}

/** Decodes a header value as UTF-8. */
function fieldText(value: string | undefined): string | undefined {
  if (value === undefined || fieldValue(value) === value) return value;
  return new TextDecoder().decode(Uint8Array.from(value, (character) => character.charCodeAt(0)));
}

/** The entry with an exact match for a lower-case host name, or else with the longest matching wildcard. */
export function selectByDomain<T extends { domains: string[] }>(
  entries: readonly T[],
  hostname: string,
): T | undefined {
  let best: T | undefined;
  let bestLength = 0;
  for (const entry of entries)
    for (const pattern of entry.domains) {
      const domain = pattern.toLowerCase();
      if (domain === hostname) return entry;
      if (!domain.startsWith('*') || domain.length <= bestLength) continue;
      // The wildcard stands for at least one character.
      if (!hostname.slice(1).endsWith(domain.slice(1))) continue;
      best = entry;
      bestLength = domain.length;
    }
  return best;
}

export function selectRoute(listener: Listener, request: HttpRequest, context: MatchContext = {}): Route | undefined {
  const virtualHost = selectByDomain(listener.virtualHosts, hostnameOf(request));
  return virtualHost?.routes.find(({ match }) => !match || matchesRequest(match, request, context));
}

const maxUnmatched = 8;
const maxCandidates = 64;

/** What a request without a route could have matched, for its record. */
export function unmatchedRoutes({ virtualHosts }: Listener, request: HttpRequest) {
  const own = selectByDomain(virtualHosts, hostnameOf(request));
  const served = virtualHosts.filter(({ routes }) => routes.length > 0);
  const perObject = new Map(
    served
      .flatMap(({ routes }) => routes.toReversed())
      .map((each) => [`${each.source.namespace}/${each.source.name}`, each]),
  );
  const routes = own?.routes.length
    ? own.routes.slice(0, maxUnmatched)
    : [...perObject.values()].slice(0, maxCandidates);
  return {
    routes: routes.map(({ source, match }) => ({ source, match })),
    otherHosts: own?.routes.length ? undefined : served.slice(0, maxUnmatched).map(({ domains }) => domains[0] ?? '*'),
  };
}
