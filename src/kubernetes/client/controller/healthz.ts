// Serves a component's /healthz, /livez and /readyz on its upstream port. Upstream: component-base healthz.

import type { Closable, Network } from '../../../base/env/network.ts';
import { textResponse } from '../../../base/lib/http/http-link.ts';

/** Serves health checks at `host:port` until closed. A paused or killed process does not respond. */
export function serveHealthz(network: Network, host: string, port: number): Closable {
  return network.serve(`${host}:${port}`, async (request) => {
    const { pathname } = new URL(request.url);
    return ['/healthz', '/livez', '/readyz'].includes(pathname)
      ? textResponse(200, 'ok')
      : textResponse(404, '404 page not found');
  });
}
