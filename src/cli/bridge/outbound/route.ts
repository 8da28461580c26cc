// GET fetch?url=...: proxies `kubectl apply -f https://...` and image pulls, which CORS would block in the page.
//
// Only the response headers that registries use are forwarded. `www-authenticate` is renamed so that browsers do not
// prompt for a password. `x-drydock-fetch` is "answered", or else "failed", "refused" or "offline" with a message as
// the body. `&restricted` and `&approved` limit the redirects for other people's content (restricted.ts).
// With `&packages`, only the package registries and their mirrors are allowed.

import { newResponse } from '../../../base/lib/http/new-response.ts';
import { sourceHeader } from '../../../base/lib/http/package-registries.ts';
import type { Route } from '../site/routes.ts';
import { createMirroredFetch, type Mirror } from './mirrors.ts';
import { OutboundError, type OutboundOptions } from './outbound-fetch.ts';
import { createPackageFetch } from './packages.ts';
import { createApprovedFetch, createRestrictedFetch } from './restricted.ts';

export type OutboundRouteOptions = OutboundOptions & { mirrors?: readonly Mirror[] };

const requestHeaders = ['accept', 'authorization', 'range'];
const responseHeaders = [
  'content-type',
  'content-length',
  'content-range',
  'docker-content-digest',
  'etag',
  'retry-after',
  sourceHeader,
];
/** Layers of images are large. */
const maxBytes = 2 ** 31;

const noAccess =
  'this server downloads only for browsers that have opened its full link: open the one with #class= or #access= that drydock printed';

/** A route that is served over a network needs `isAuthorized`. */
export function outboundRoute(
  { mirrors = [], ...options }: OutboundRouteOptions = {},
  isAuthorized: (request: Request) => boolean = () => true,
): Route {
  const unrestricted = createMirroredFetch(options, mirrors);
  const restricted = createRestrictedFetch(options, mirrors);
  const approved = createApprovedFetch(options, mirrors);
  const packages = createPackageFetch(options, mirrors);
  const fetchFor = (query: URLSearchParams) => {
    if (query.has('restricted')) return restricted;
    if (query.has('approved')) return approved;
    return query.has('packages') ? packages : unrestricted;
  };
  return async (request) => {
    const requestUrl = new URL(request.url);
    if (requestUrl.pathname !== '/fetch') return undefined;
    if (!isAuthorized(request)) return errorResponse(403, 'refused', noAccess);
    const url = requestUrl.searchParams.get('url');
    if (request.method !== 'GET' || !url) return errorResponse(400, 'refused', 'use GET fetch?url=https://...');
    const headers = new Headers({ 'user-agent': 'drydock', 'accept-encoding': 'identity' });
    for (const name of requestHeaders) {
      const value = request.headers.get(name);
      if (value !== null) headers.set(name, value);
    }
    try {
      const get = fetchFor(requestUrl.searchParams);
      const response = await get(url, headers, maxBytes, request.signal);
      const forwarded = new Headers({ 'x-drydock-fetch': 'answered', 'cache-control': 'no-store' });
      for (const name of responseHeaders) {
        const value = response.headers.get(name);
        if (value !== null) forwarded.set(name, value);
      }
      // Must never render as a page of this server's origin.
      forwarded.set('content-security-policy', 'sandbox');
      const challenge = response.headers.get('www-authenticate');
      if (challenge !== null) forwarded.set('x-authenticate', challenge);
      const { status, statusText } = response;
      return newResponse(response.body, { status, statusText, headers: forwarded });
    } catch (error) {
      if (!(error instanceof OutboundError)) throw error;
      return errorResponse(error.how === 'failed' ? 502 : 403, error.how, error.message);
    }
  };
}

const errorResponse = (status: number, how: string, text: string) =>
  new Response(`${text}\n`, {
    status,
    headers: { 'content-type': 'text/plain; charset=utf-8', 'x-drydock-fetch': how },
  });
