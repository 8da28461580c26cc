// The local server's dynamic routes.

import { type OutboundRouteOptions, outboundRoute } from '../outbound/route.ts';
import { accessRoute, hasAccess } from './access.ts';

/**
 * Handles a request, or returns undefined to pass it to the next route and finally to the static files. Bodies may
 * stream both ways, and `request.signal` aborts on disconnect. Cross-site requests are rejected earlier.
 */
export type Route = (request: Request) => Promise<Response | undefined>;

/** The default routes, in order. Browsers on other machines need the `accessCode`. */
export const routes = (outside: OutboundRouteOptions = {}, accessCode?: string): readonly Route[] => [
  accessRoute(accessCode),
  outboundRoute(outside, (request) => hasAccess(request, accessCode)),
];
