// Assembles an istio-proxy from the routing engine, the filters and its ports.

import { sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { parseDuration } from '../../../base/lib/go-duration.ts';
import { pathOf, textResponse } from '../../../base/lib/http/message.ts';
import { type HttpHandler, serveHttp } from '../../../base/lib/http/server.ts';
import type { ConfigResponse } from '../../routing/config-protocol.ts';
import { corsFilter } from '../../routing/cors.ts';
import type { Counters } from '../../routing/counters.ts';
import { pickBackend } from '../../routing/destination.ts';
import { ProxyEngine } from '../../routing/engine.ts';
import { markOutdated } from '../../routing/recent-requests.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import { proxyPorts } from '../api/names.ts';
import { adminHandler, readinessResponse } from './admin.ts';
import { appProbeHandler } from './app-probes.ts';
import type { MeshProxyConfig } from './config.ts';
import { originHeadersFilter, routerHeadersFilter } from './filters/envoy-headers.ts';
import { faultFilter } from './filters/fault.ts';
import { RateLimiter } from './filters/rate-limit.ts';
import type { MeshFilter, ProxyContext, ProxySecurity, ProxyTelemetry } from './hooks.ts';
import { ListenerTable } from './listener-table.ts';
import { ProxyLogger } from './logger.ts';
import { TrafficPorts } from './ports.ts';
import type { ProxyRuntime } from './runtime.ts';
import { countResponse, prometheusStats } from './stats.ts';
import { meshConnector } from './transport.ts';

/** Connections keep arriving at a gateway after SIGTERM, until every kube-proxy has removed the pod. */
const gatewayShutdownDelayMs = 3000;
const defaultDrainDurationMs = 5000;
const drainPollMs = 50;

const claimRoutingFilter: MeshFilter = (exchange, next) => {
  if (exchange.claims) exchange.selectRoute();
  return next();
};

/** Opens the admin and status ports, and returns the function that applies a configuration. */
export async function startProxy<Security, Telemetry>(
  context: ProxyContext & { counters: Counters },
  security: ProxySecurity<Security>,
  telemetry: ProxyTelemetry<Telemetry>,
): Promise<(update: ConfigResponse<MeshProxyConfig<Security, Telemetry>>) => Promise<void>> {
  const { env, host } = context;
  const logger = new ProxyLogger(host);
  const rateLimiter = new RateLimiter(context);
  const engine = new ProxyEngine(env, host, { connect: meshConnector(context, security), onRecord });

  function onRecord(record: RequestRecord): void {
    const upstream = engine.upstreams.get(record.cluster ?? '');
    if (upstream) countResponse(upstream, record);
    logger.logDecisions(record);
    telemetry.onRecord(record);
  }

  /** A request that a filter rejects is still reported against the service that its route leads to. */
  const defaultDestinationFilter: MeshFilter = async (exchange, next) => {
    const response = await next();
    const { record, route, backend } = exchange;
    if (!backend) {
      record.cluster = pickBackend(env.random, route?.backends ?? [], record)?.cluster;
      record.service = engine.upstreams.get(record.cluster ?? '')?.config.service;
    }
    return response;
  };

  const proxy: ProxyRuntime = {
    ...context,
    engine,
    security,
    telemetry,
    filters: [
      telemetry.filter,
      defaultDestinationFilter,
      originHeadersFilter,
      rateLimiter.filter,
      ...security.filters,
      claimRoutingFilter,
      faultFilter(context),
      corsFilter,
      routerHeadersFilter,
    ],
    table: new ListenerTable({ listeners: [], routes: [] }),
    state: 'PRE_INITIALIZING',
    inFlight: 0,
  };
  const ports = new TrafficPorts(proxy);
  host.onTerminate(() => drain(proxy));
  await serveStatusPorts(proxy, logger);

  return async (update) => {
    // Everything changes in the same turn, so no request sees a mixture.
    const { config } = update;
    security.configure(config.security);
    telemetry.configure(config.telemetry);
    rateLimiter.configure(config);
    engine.setClusters(config.clusters);
    proxy.table = new ListenerTable(config);
    markOutdated(engine.records, proxy.current?.config, config);
    proxy.current = update;
    const becomeReady = () => {
      if (proxy.state === 'PRE_INITIALIZING') proxy.state = 'LIVE';
    };
    const opening = ports.apply(config.listeners);
    // One unusable port must not take a gateway's other ports out of service.
    await (proxy.type === 'router' ? opening.finally(becomeReady) : opening.then(becomeReady));
  };
}

async function serveStatusPorts(proxy: ProxyRuntime, logger: ProxyLogger): Promise<void> {
  const { host } = proxy;
  const health = { '/healthz/ready': () => readinessResponse(proxy) };
  const scrape = () => textResponse(200, prometheusStats(proxy));
  const metrics = { '/stats/prometheus': scrape };
  const serve = (
    port: number,
    handlers: Record<string, HttpHandler>,
    fallback: HttpHandler = () => textResponse(404),
  ) => serveHttp(host, port, (request) => (handlers[pathOf(request)] ?? fallback)(request));
  await Promise.all([
    serveHttp(host, proxyPorts.admin, adminHandler(proxy, logger), { address: '127.0.0.1' }),
    serve(proxyPorts.status, { ...health, ...metrics, '/metrics': scrape }, appProbeHandler(proxy)),
    serve(proxyPorts.health, health),
    serve(proxyPorts.metrics, metrics),
  ]);
}

/** Unlike Istio's agent, it does not wait out the drain duration once nothing is in flight. */
async function drain(proxy: ProxyRuntime): Promise<void> {
  const { clock, env } = proxy.host;
  const { terminationDrainDuration } = JSON.parse(env.PROXY_CONFIG || '{}');
  const duration = parseDuration(String(terminationDrainDuration)) ?? defaultDrainDurationMs;
  const deadline = monotonic(clock) + duration;
  proxy.state = 'DRAINING';
  if (proxy.type === 'router' && proxy.current?.config.listeners.length)
    await sleep(clock, Math.min(gatewayShutdownDelayMs, duration));
  // An ordinary container gets SIGTERM together with the application, which may still need the network.
  if (env.ENABLE_NATIVE_SIDECARS === 'false') await sleep(clock, duration);
  while (proxy.inFlight > 0 && monotonic(clock) < deadline && !proxy.host.signal.aborted)
    await sleep(clock, drainPollMs);
  // The last response may still be on its way to the socket.
  await sleep(clock, drainPollMs);
  await proxy.telemetry.flush();
}
