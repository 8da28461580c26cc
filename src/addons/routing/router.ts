// The last filter of a proxy: performs a route's action.

import { type Clock, timeoutSignal } from '../../base/env/clock.ts';
import type { Random } from '../../base/env/random.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import { bufferBody, isStream, readBytes } from '../../base/lib/http/body.ts';
import { HttpHeaders, type HttpRequest, type HttpResponse, textResponse } from '../../base/lib/http/message.ts';
import { hashKeyOf } from './consistent-hash.ts';
import { pickBackend, recordCluster } from './destination.ts';
import type { Exchange } from './exchange.ts';
import { LocalReply } from './local-reply.ts';
import type { Mirror, Route } from './model.ts';
import { loopDetected, sendWithRetries } from './retry.ts';
import { unmatchedRoutes } from './route-table.ts';
import { changeHeaders, redirectLocation, rewriteTarget } from './transform.ts';
import type { Upstream } from './upstream.ts';

/** A larger request body is streamed: it is not mirrored, and only a failed connection is retried. */
const maxBufferedBody = 2 ** 20;
const defaultMirrorTimeoutMs = 15_000;
const maxMirrorResponseBytes = 64 * 1024;
const maxRecordedPathLength = 1024;

/** Counts the gateways that a request has passed. Routes cannot change it, and sidecars remove it. */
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
  if (!route) {
    record.unmatched = unmatchedRoutes(listener, request);
    throw exchange.routeError ?? new LocalReply(404, '', 'route_not_found', 'NR');
  }
  if (route.directResponse)
    throw new LocalReply(route.directResponse.status, route.directResponse.body ?? '', 'direct_response');
  if (!route.redirect) return forward(context, exchange, route);
  record.details = 'direct_response';
  const external = { scheme: exchange.scheme, port: listener.externalPort ?? listener.port };
  const location = redirectLocation(request, route.match?.path, route.redirect, external);
  return textResponse(route.redirect.status, '', { location });
}

/** A gateway behind a sidecar never sees the header. There, a loop repeats an address in X-Forwarded-For. */
function hopsOf({ request: { headers, info } }: Exchange): number {
  const repeats = headers.tokens('x-forwarded-for').filter((ip) => ip === info.source.ip).length - 1;
  return Math.max(Number.parseInt(headers.get(hopsHeader) ?? '', 10) || 0, repeats, 0);
}

async function forward(context: RouterContext, exchange: Exchange, route: Route): Promise<HttpResponse> {
  const { request, record } = exchange;
  const hops = hopsOf(exchange);
  if (hops >= maxHops)
    throw new LocalReply(loopDetected, `routing loop: the request has passed ${maxHops} proxies`, 'loop_detected');

  const backend = pickBackend(context.random, route.backends ?? [], record);
  if (backend?.cluster === undefined) throw new LocalReply(500, '', 'invalid_backend');
  exchange.backend = backend;
  const upstream = context.upstreams.get(backend.cluster);
  if (!upstream) throw new LocalReply(503, '', 'cluster_not_found', 'NC');
  recordCluster(record, upstream.config);
  exchange.onEnd(upstream.breaker.admit('rq', record.decisions));
  exchange.startTimeouts(route);

  const headers = new HttpHeaders(request.headers);
  changeHeaders(headers, route.requestHeaders);
  changeHeaders(headers, backend.requestHeaders);
  if (route.rewrite?.host) headers.set('host', route.rewrite.host);
  if (exchange.inSidecar) headers.delete(hopsHeader);
  else headers.set(hopsHeader, String(hops + 1));
  const target = rewriteTarget(request, route.match?.path, route.rewrite?.path);
  if (route.rewrite?.path) record.rewrittenPath = target.slice(0, maxRecordedPathLength);

  const candidates = hops < maxMirrorHops && !headers.has('upgrade') ? (route.mirrors ?? []) : [];
  const mirrors = candidates.filter(({ percent = 100 }) => context.random.next() * 100 < percent);
  const resends = mirrors.length > 0 || route.retry?.on.some((condition) => condition !== 'connect-failure');
  let { body } = request;
  if (resends && isStream(body)) body = await abortable(bufferBody(body, maxBufferedBody), exchange.signal);
  const outgoing = { method: request.method, target, headers, body };
  if (!isStream(body)) for (const each of mirrors) void mirror(context, exchange, each, outgoing);

  const { hash, source } = upstream.config;
  const { hashKey, setCookie } = hashKeyOf(hash, request, context.random);
  if (hash && hashKey !== undefined) {
    const key = hash.type === 'source-ip' ? 'source IP address' : `${hash.type} ${hash.name}`;
    record.decisions.push({ type: 'destination', source, message: `A hash of the ${key} selects the endpoint.` });
  }
  const response = await sendWithRetries(context, exchange, upstream, { ...outgoing, hashKey });
  if (setCookie) response.headers.append('set-cookie', setCookie);
  if (response.tunnel) exchange.stopTimeouts();
  return response;
}

async function mirror(
  context: RouterContext,
  exchange: Exchange,
  { cluster, source }: Mirror,
  request: HttpRequest,
): Promise<void> {
  const record = (message: string) => void exchange.record.decisions.push({ type: 'mirror', source, message });
  const upstream = context.upstreams.get(cluster);
  const endpoint = upstream?.pick(exchange.request.info, []);
  if (!upstream || !endpoint) return record(`The request was not mirrored: ${cluster} has no endpoints.`);
  if (upstream.breaker.overflows('rq', [])) return record(`The request was not mirrored: ${cluster} is overloaded.`);
  record(`The request was mirrored to ${cluster}, whose response is ignored.`);
  const release = upstream.breaker.take('rq');
  const { signal, cancel } = timeoutSignal(context.clock, exchange.route?.timeout || defaultMirrorTimeoutMs);
  // Reading the response keeps the connection reusable. A mirror's failure never affects the client.
  await upstream
    .send(endpoint, { ...request, signal }, [])
    .then((response) => readBytes(response, maxMirrorResponseBytes))
    .catch(() => {});
  cancel();
  release();
}
