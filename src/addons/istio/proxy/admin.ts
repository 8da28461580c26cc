// Envoy's admin interface, on localhost:15000.

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { formatAddress } from '../../../base/lib/http/client.ts';
import { type HttpRequest, type HttpResponse, pathOf, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import type { HttpHandler } from '../../../base/lib/http/server.ts';
import { adminJson } from '../../routing/admin-json.ts';
import { requestsResponse } from '../../routing/recent-requests.ts';
import { matchesRegex, regexError } from '../../routing/regex.ts';
import type { Upstream } from '../../routing/upstream.ts';
import type { ProxyLogger } from './logger.ts';
import type { ProxyRuntime } from './runtime.ts';
import { listStats, prometheusStats } from './stats.ts';

const linesResponse = (lines: string[], status = 200) =>
  textResponse(status, lines.map((line) => `${line}\n`).join(''));
const wantsJson = (request: HttpRequest) => queryOf(request).get('format') === 'json';

export const readinessResponse = ({ state }: ProxyRuntime): HttpResponse =>
  linesResponse([state], state === 'LIVE' ? 200 : 503);

function statsResponse(proxy: ProxyRuntime, request: HttpRequest): HttpResponse {
  const query = queryOf(request);
  if (query.get('format') === 'prometheus') return textResponse(200, prometheusStats(proxy));
  const filter = query.get('filter') ?? '';
  const error = filter ? regexError(filter) : undefined;
  if (error) return linesResponse([`Invalid re2 regex: ${error}`], 400);
  const match = { value: `.*(?:${filter}).*` };
  const isRegex = /\W/.test(filter);
  const matches = (name: string) => (isRegex ? matchesRegex(match, name, request) : name.includes(filter));
  const includesUnused = !query.has('usedonly');
  const stats = listStats(proxy).filter(({ name, value }) => (value > 0 || includesUnused) && matches(name));
  if (wantsJson(request)) return adminJson({ stats });
  return linesResponse(stats.map(({ name, value }) => `${name}: ${value}`));
}

const clusterStatus = (upstream: Upstream) => ({
  name: upstream.config.name,
  host_statuses: upstream.config.endpoints.map((endpoint) => ({
    address: { socket_address: { address: endpoint.ip, port_value: endpoint.port } },
    stats: [{ name: 'rq_active', type: 'GAUGE', value: String(upstream.activeRequests(endpoint)) }],
    health_status: {
      eds_health_status: 'HEALTHY',
      failed_outlier_check: upstream.outliers.isEjected(endpoint) || undefined,
    },
  })),
});

function clusterLines(upstream: Upstream): string[] {
  const { config, breaker, outliers } = upstream;
  return [
    `default_priority::max_connections::${breaker.limit('cx')}`,
    `default_priority::max_pending_requests::${breaker.limit('pending')}`,
    `default_priority::max_requests::${breaker.limit('rq')}`,
    `default_priority::max_retries::${breaker.limit('retries')}`,
    ...config.endpoints.flatMap((endpoint) => {
      const address = formatAddress(endpoint);
      const health = outliers.isEjected(endpoint) ? '/failed_outlier_check' : 'healthy';
      return [`${address}::rq_active::${upstream.activeRequests(endpoint)}`, `${address}::health_flags::${health}`];
    }),
  ].map((line) => `${config.name}::${line}`);
}

const postOnly =
  (handler: HttpHandler): HttpHandler =>
  (request) =>
    request.method === 'POST'
      ? handler(request)
      : linesResponse([`Method ${request.method} not allowed, POST required.`], 405);

export function adminHandler(proxy: ProxyRuntime, logger: ProxyLogger): HttpHandler {
  const { host, engine } = proxy;
  const start = monotonic(host.clock);
  const uptimeSeconds = () => Math.floor((monotonic(host.clock) - start) / 1000);
  const upstreams = () => [...engine.upstreams.values()];
  const handlers: Record<string, HttpHandler> = {
    '/certs': () => adminJson(proxy.security.certificates()),
    '/clusters': (request) =>
      wantsJson(request)
        ? adminJson({ cluster_statuses: upstreams().map(clusterStatus) })
        : linesResponse(upstreams().flatMap(clusterLines)),
    '/config_dump': () => adminJson(proxy.current ?? {}),
    '/listeners': () =>
      linesResponse(
        (proxy.current?.config.listeners ?? []).map(
          ({ name, address, port }) => `${name}::${address ?? '0.0.0.0'}:${port ?? '*'}`,
        ),
      ),
    '/logging': postOnly((request) => linesResponse(logger.setLevels(queryOf(request)))),
    '/ready': () => readinessResponse(proxy),
    '/records': (request) => proxy.telemetry.serveRecords(request),
    '/requests': (request) => requestsResponse(request, engine.records),
    '/reset_counters': postOnly(() => {
      for (const { counters } of [proxy, ...upstreams()]) counters.clear();
      return linesResponse(['OK']);
    }),
    '/server_info': () =>
      adminJson({
        state: proxy.state,
        uptime_current_epoch: `${uptimeSeconds()}s`,
        node: {
          id: [
            proxy.type,
            host.pod.ip,
            `${host.pod.name}.${host.namespace}`,
            `${host.namespace}.svc.cluster.local`,
          ].join('~'),
        },
      }),
    '/stats': (request) => statsResponse(proxy, request),
    '/stats/prometheus': () => textResponse(200, prometheusStats(proxy)),
  };
  return (request) => {
    const path = pathOf(request);
    const help = ['admin commands are:', ...Object.keys(handlers).map((name) => `  ${name}`)];
    const helpStatus = path === '/' || path === '/help' ? 200 : 404;
    return handlers[path]?.(request) ?? linesResponse(help, helpStatus);
  };
}
