// The last filter of a proxy: performs a route's action.

import { type Clock, timeoutSignal } from '../../env/clock.ts';
import type { Random } from '../../env/random.ts';
import { bufferBody, isStream, readBytes } from '../http/body.ts';
import { abortable } from '../http/connection.ts';
import { HttpHeaders, type HttpRequest, type HttpResponse, textResponse } from '../http/message.ts';
import { type Exchange, LocalReply } from './exchange.ts';
import type { Backend, Route } from './model.ts';
import { loopDetected, resetReply, sendWithRetries } from './retry.ts';
import { changeHeaders, redirectLocation, rewriteTarget } from './transform.ts';
import type { Upstream } from './upstream.ts';

/** A larger request body is streamed: it is not mirrored, and only a failed connection is retried. */
const maxBufferedBody = 2 ** 20;
const defaultMirrorTimeout = 15_000;

/** Counts the proxies that a request has passed. Routes cannot change it. */
const hopsHeader = 'x-drydock-hops';
const maxHops = 16;
/** Lower, because mirrors in a loop multiply the requests at each hop. */
const maxMirrorHops = 3;

export interface RouterContext {
  clock: Clock;
  random: Random;
  upstreams: ReadonlyMap<string, Upstream>;
}

export async function routeRequest(context: RouterContext, exchange: Exchange): Promise<HttpResponse> {
  const { route, request, listener, record } = exchange;
  if (!route) throw new LocalReply(404, '', 'route_not_found', 'NR');
  if (route.directResponse)
    throw new LocalReply(route.directResponse.status, route.directResponse.body ?? '', 'direct_response');
  if (!route.redirect) return forward(context, exchange, route);
  record.details = 'direct_response';
  const external = { scheme: listener.tls ? 'https' : 'http', port: listener.externalPort ?? listener.port };
  const location = redirectLocation(request, route.match?.path, route.redirect, external);
  return textResponse(route.redirect.status, '', { location });
}

function pickBackend(random: Random, backends: readonly Backend[] = []): Backend | undefined {
  let point = random.next() * backends.reduce((sum, { weight }) => sum + weight, 0);
  return backends.find(({ weight }) => {
    point -= weight;
    return point < 0;
  });
}

async function forward(context: RouterContext, exchange: Exchange, route: Route): Promise<HttpResponse> {
  const { request, record } = exchange;
  const hops = Math.max(Number.parseInt(request.headers.get(hopsHeader) ?? '', 10) || 0, 0);
  if (hops >= maxHops)
    throw new LocalReply(loopDetected, `routing loop: the request has passed ${maxHops} proxies`, 'loop_detected');

  const backend = pickBackend(context.random, route.backends);
  if (backend?.cluster === undefined) throw new LocalReply(500, '', 'invalid_backend');
  exchange.backend = backend;
  record.cluster = backend.cluster;
  const upstream = context.upstreams.get(backend.cluster);
  if (!upstream) throw new LocalReply(503, '', 'cluster_not_found', 'NC');
  const release = upstream.admit();
  if (!release) throw resetReply('overflow', 'UO');
  exchange.onEnd(release);
  exchange.startTimeouts(route);

  const headers = new HttpHeaders(request.headers);
  changeHeaders(headers, route.requestHeaders);
  changeHeaders(headers, backend.requestHeaders);
  if (route.rewrite?.host) headers.set('host', route.rewrite.host);
  headers.set(hopsHeader, String(hops + 1));
  const target = rewriteTarget(request, route.match?.path, route.rewrite?.path);

  const candidates = hops < maxMirrorHops && !headers.has('upgrade') ? (route.mirrors ?? []) : [];
  const mirrors = candidates.filter(({ percent = 100 }) => context.random.next() * 100 < percent);
  const resends = mirrors.length > 0 || route.retry?.on.some((condition) => condition !== 'connect-failure');
  let { body } = request;
  if (resends && isStream(body)) body = await abortable(bufferBody(body, maxBufferedBody), exchange.signal);
  const outgoing = { method: request.method, target, headers, body };
  if (!isStream(body))
    for (const { cluster } of mirrors) void mirror(context, cluster, outgoing, route.timeout || defaultMirrorTimeout);

  const response = await sendWithRetries(context, exchange, upstream, outgoing);
  if (response.tunnel) exchange.stopTimeouts();
  return response;
}

async function mirror(context: RouterContext, cluster: string, request: HttpRequest, timeout: number): Promise<void> {
  const upstream = context.upstreams.get(cluster);
  const endpoint = upstream?.pick();
  const release = endpoint && upstream?.admit();
  if (!upstream || !endpoint || !release) return;
  const { signal, cancel } = timeoutSignal(context.clock, timeout);
  // Reading the response keeps the connection reusable. A mirror's failure never affects the client.
  await upstream
    .send(endpoint, { ...request, signal })
    .then((response) => readBytes(response, 64 * 1024))
    .catch(() => {});
  cancel();
  release();
}
