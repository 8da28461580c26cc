// The CORS filter. An origin that is not allowed gets no CORS headers, and the browser then blocks the response.

import { textResponse } from '../../base/lib/http/message.ts';
import type { ProxyFilter } from './exchange.ts';
import { matchesString } from './route-table.ts';

export const corsFilter: ProxyFilter = async ({ request, route, record }, next) => {
  const policy = route?.cors;
  const origin = request.headers.get('origin');
  if (!policy || !origin) return next();
  const requestedMethod = request.headers.get('access-control-request-method');
  const preflight = request.method === 'OPTIONS' && requestedMethod !== undefined;
  const originAllowed = policy.allowOrigins.some((match) => matchesString(match, origin, request));
  if (!originAllowed && policy.forwardUnmatchedPreflights) return next();
  if (preflight) record.details = 'cors_response';
  const response = preflight ? textResponse(200) : await next();
  response.headers.append('vary', 'Origin');
  if (!originAllowed) return response;

  const set = (name: string, value?: string) => value && response.headers.set(`access-control-${name}`, value);
  // Browsers do not honour "*" on requests with credentials.
  const list = (allowed: string[] = [], requested?: string) => (allowed.includes('*') ? requested : allowed.join(', '));
  set('allow-origin', origin);
  if (policy.allowCredentials) set('allow-credentials', 'true');
  set('expose-headers', policy.exposeHeaders?.join(', '));
  if (preflight) {
    set('allow-methods', list(policy.allowMethods, requestedMethod));
    set('allow-headers', list(policy.allowHeaders, request.headers.get('access-control-request-headers')));
    set('max-age', policy.maxAgeSeconds?.toString());
  }
  return response;
};
