// Serves the healthCheckNodePort of Services with externalTrafficPolicy Local, which reports whether this node has
// endpoints. Upstream: pkg/proxy/healthcheck/service_health.go.

import type { Clock } from '../../base/env/clock.ts';
import { type HttpResponse, textResponse } from '../../base/lib/http/message.ts';
import { HttpServer } from '../../base/lib/http/server.ts';
import type { NodePorts } from '../cri/node-os.ts';
import type { Route } from './routes.ts';

export class HealthChecks {
  readonly #clock: Clock;
  readonly #ports: NodePorts;
  readonly #failed: (route: Route, error: unknown) => void;
  readonly #open = new Map<number, AbortController>();
  #routes: readonly Route[] = [];

  /** `failed` is called if a port cannot be opened. The next change tries that port again. */
  constructor(clock: Clock, ports: NodePorts, failed: (route: Route, error: unknown) => void) {
    this.#clock = clock;
    this.#ports = ports;
    this.#failed = failed;
  }

  follow(routes: readonly Route[]): void {
    this.#routes = routes.filter(({ healthCheckNodePort }) => healthCheckNodePort > 0);
    for (const [port, closing] of this.#open) {
      if (this.#routesOn(port).length > 0) continue;
      closing.abort();
      this.#open.delete(port);
    }
    for (const route of this.#routes) {
      const port = route.healthCheckNodePort;
      if (this.#open.has(port)) continue;
      const closing = new AbortController();
      this.#open.set(port, closing);
      const server = new HttpServer(this.#clock, () => this.#respond(port));
      this.#ports
        .accept(port, closing.signal, (connection) => void server.serve(connection))
        .catch((error) => {
          this.#open.delete(port);
          this.#failed(route, error);
        });
    }
  }

  #routesOn(port: number): Route[] {
    return this.#routes.filter(({ healthCheckNodePort }) => healthCheckNodePort === port);
  }

  #respond(port: number): HttpResponse {
    const routes = this.#routesOn(port);
    const localIps = new Set(routes.flatMap(({ local }) => local.filter(({ ready }) => ready).map(({ ip }) => ip)));
    const service = { namespace: routes[0]?.namespace, name: routes[0]?.name };
    const body = JSON.stringify({ service, localEndpoints: localIps.size, serviceProxyHealthy: true }, null, '\t');
    return textResponse(localIps.size > 0 ? 200 : 503, body, {
      'content-type': 'application/json',
      'x-load-balancing-endpoint-weight': String(localIps.size),
      connection: 'close',
    });
  }
}
