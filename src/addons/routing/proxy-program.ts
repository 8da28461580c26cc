// The proxy that serves Gateways and Knative's ingress. It has no API permissions: a controller configures it.

import { sleep } from '../../base/env/clock.ts';
import { type HttpRequest, type HttpResponse, pathOf, textResponse } from '../../base/lib/http/message.ts';
import { serveHttp } from '../../base/lib/http/server.ts';
import type { Program } from '../addon.ts';
import { accessLogLine } from './access-log.ts';
import { adminJson } from './admin-json.ts';
import { watchProxyConfig } from './config-client.ts';
import type { ConfigResponse } from './config-protocol.ts';
import { controllerClient } from './controller-client.ts';
import { ProxyEngine } from './engine.ts';
import { ListenerManager } from './listeners.ts';
import { adminPort, readinessPort } from './proxy-container.ts';
import { markOutdated, requestsResponse } from './recent-requests.ts';

/** Connections keep arriving after SIGTERM, until every kube-proxy has removed the pod. */
const shutdownDelayMs = 3000;

export const runProxy: Program = async (env, host) => {
  const { CONFIG_SERVER: server, CONFIG_NAME: name } = host.env;
  if (!server || !name) throw new Error('the environment variables CONFIG_SERVER and CONFIG_NAME are required');
  const engine = new ProxyEngine(env, host, { onRecord: (record) => host.log(accessLogLine({ record })) });
  const listeners = new ListenerManager(env, host, engine);
  let current: ConfigResponse | undefined;
  let terminating = false;

  await serveHttp(host, adminPort, (request) => adminResponse(request, engine, current));
  await serveHttp(host, readinessPort, () => {
    if (terminating) return textResponse(503, 'DRAINING\n');
    return current ? textResponse(200, 'LIVE\n') : textResponse(503, `waiting for a configuration from ${server}\n`);
  });
  host.onTerminate(async () => {
    terminating = true;
    if (current) await sleep(host.clock, shutdownDelayMs);
    await listeners.drain();
  });
  void watchProxyConfig(host, controllerClient(host, server), name, (update) =>
    listeners.apply(update.config).finally(() => {
      markOutdated(engine.records, current?.config, update.config);
      current = update;
    }),
  );
};

/** Read-only, and without private keys: any pod can reach this port. */
function adminResponse(request: HttpRequest, engine: ProxyEngine, current: ConfigResponse | undefined): HttpResponse {
  switch (pathOf(request)) {
    case '/requests':
      return requestsResponse(request, engine.records);
    case '/config_dump':
      return adminJson(current ?? {});
    case '/clusters':
      return adminJson(
        [...engine.upstreams].map(([name, upstream]) => ({
          name,
          endpoints: upstream.config.endpoints.map((endpoint) => ({
            ...endpoint,
            activeRequests: upstream.activeRequests(endpoint),
          })),
        })),
      );
    default:
      return textResponse(404, 'admin paths: /clusters, /config_dump, /requests\n');
  }
}
