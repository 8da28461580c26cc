// Selects the virtual host and the route for a request.

import { RE2JS } from 're2js';
import { fieldValue } from '../http/head.ts';
import { type HttpRequest, hostnameOf, pathOf, queryOf } from '../http/message.ts';
import type { Listener, PathMatch, Route, RouteMatch } from './model.ts';

/** Entries are released with the configuration that they belong to. */
const compiled = new WeakMap<PathMatch, RE2JS | null>();

/** An invalid regex matches nothing. Controllers report it on the object that contains it. */
function regexOf(match: PathMatch): RE2JS | null | undefined {
  if (!compiled.has(match)) {
    try {
      compiled.set(match, RE2JS.compile(match.value));
    } catch {
      compiled.set(match, null);
    }
  }
  return compiled.get(match);
}

export const withoutTrailingSlash = (path: string): string => path.replace(/\/$/, '');

export function matchesString(match: PathMatch, text: string | null | undefined): boolean {
  if (typeof text !== 'string') return false;
  switch (match.type) {
    case 'exact':
      return text === match.value;
    case 'prefix':
      return text.startsWith(match.value);
    case 'segmentPrefix':
      return `${text}/`.startsWith(`${withoutTrailingSlash(match.value)}/`);
    case 'regex':
      return regexOf(match)?.matches(text) ?? false;
  }
}

function matchesRequest({ path, method, headers = [], query = [] }: RouteMatch, request: HttpRequest): boolean {
  return (
    (!method || method === request.method) &&
    (!path || matchesString(path, pathOf(request))) &&
    headers.every((match) => matchesString(match, fieldText(request.headers.get(match.name)))) &&
    query.every((match) => matchesString(match, queryOf(request).get(match.name)))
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
      if (hostname.slice(1).endsWith(domain.slice(1))) [best, bestLength] = [entry, domain.length];
    }
  return best;
}

export function selectRoute(listener: Listener, request: HttpRequest): Route | undefined {
  const virtualHost = selectByDomain(listener.virtualHosts, hostnameOf(request));
  return virtualHost?.routes.find(({ match }) => !match || matchesRequest(match, request));
}
