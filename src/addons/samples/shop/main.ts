// Drydock's demo shop. The container's argument selects one of its services, or the load generator.

import { every, sleep } from '../../../base/env/clock.ts';
import { type Random, randomHex, randomInt } from '../../../base/env/random.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { formatFamily, formatLabels } from '../../../base/lib/exposition.ts';
import { readBytes } from '../../../base/lib/http/body.ts';
import { HttpError, HttpHeaders, pathOf, queryOf, textResponse } from '../../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../../base/lib/http/server.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../../addon.ts';
import { describeReply, parseJson, UrlClient } from '../shared/client.ts';
import { isTraceHeader } from '../shared/headers.ts';
import { type Context, type Outcome, type Routes, services } from './services.ts';
import { readSettings, type Settings } from './settings.ts';
import { present } from './views.ts';

interface Shop {
  host: ContainerHost;
  random: Random;
  settings: Settings;
  client: UrlClient;
}

const rateResolution = 1e6;
const requestsTotal = { name: 'http_requests_total', type: 'counter', help: 'Requests by status code.' } as const;

export const runShop: Program = async ({ random }, host) => {
  const [, service = ''] = host.command;
  const settings = readSettings(host);
  const shop = { host, random, settings, client: new UrlClient(host) };
  if (service === 'loadgenerator') return generateLoad(shop);
  const routes = Object.hasOwn(services, service) && services[service];
  if (!routes) throw new Error(`the argument must be one of: ${Object.keys(services).join(', ')}, loadgenerator`);
  const { port, version } = settings;
  // Response counts, keyed by the formatted labels of http_requests_total.
  const responses = new Map([[formatLabels({ code: '200' }), 0]]);
  const server = await serveHttp(host, port, async (request) => {
    if (pathOf(request) === '/healthz') return textResponse(200, 'ok\n');
    if (pathOf(request) === '/metrics') return textResponse(200, formatFamily(requestsTotal, responses));
    const outcome = { service, version, pod: host.pod.name, ...(await handle(shop, routes, request)) };
    const labels = formatLabels({ code: `${outcome.status}` });
    responses.set(labels, (responses.get(labels) ?? 0) + 1);
    host.log(`${request.method} ${request.target} ${outcome.status}`);
    return present(outcome, request.headers.get('accept'));
  });
  host.onTerminate(() => server.drain());
  host.log(`${service} ${version} is listening on port ${port}`);
};

async function handle(shop: Shop, routes: Routes, request: ServerRequest): Promise<Omit<Outcome, 'service'>> {
  const { host, random, settings } = shop;
  const { version, latency, errorStatus } = settings;
  const happens = (rate: number) => randomInt(random, rateResolution) < rate * rateResolution;
  await readBytes(request);
  const route = routes[`${request.method === 'HEAD' ? 'GET' : request.method} ${pathOf(request)}`];
  if (!route) return { status: 404, error: `404 try ${Object.keys(routes).join(' or ')}` };
  if (latency && happens(settings.latencyRate)) await sleep(host.clock, latency, request.signal);
  if (happens(settings.errorRate)) return { status: errorStatus, error: `${errorStatus} internal error` };

  const calls: Outcome[] = [];
  const call: Context['call'] = async (service, method, path) => {
    const headers = outgoingHeaders(request, settings);
    const reply = await shop.client.call(settings.urlOf(service, path), { method, headers }, settings.timeout);
    const body = parseJson<Outcome>(reply.text);
    // A proxy may have responded in the service's place.
    const { data, ...outcome }: Outcome = body?.service
      ? body
      : { service, status: reply.status, error: describeReply(reply) };
    calls.push(outcome);
    if (!data) throw new HttpError(502, `${service} failed`);
    return data;
  };
  try {
    return { status: 200, data: await route({ version, call, newId: () => randomHex(random, 8) }), calls };
  } catch (error) {
    return error instanceof HttpError ? { status: error.status, calls } : { status: 500, error: messageOf(error) };
  }
}

function outgoingHeaders(request: ServerRequest, { connection, propagatesTraces }: Settings): HttpHeaders {
  const headers = new HttpHeaders({ accept: 'application/json', connection });
  for (const [name, value] of request.headers)
    if (name === 'end-user' || name === 'authorization' || (propagatesTraces && isTraceHeader(name)))
      headers.append(name, value);
  const user = queryOf(request).get('user');
  if (user) headers.set('end-user', encodeURIComponent(user));
  return headers;
}

/** Skips a request only while `concurrency` others are in flight. Every fourth request is a purchase. */
function generateLoad({ host, client, settings }: Shop): void {
  const { rate, concurrency, purchases, connection, timeout, urlOf } = settings;
  const browse = { method: 'GET', url: urlOf('frontend', '/') };
  const buy = { method: 'POST', url: urlOf('frontend', '/checkout') };
  let sent = 0;
  let inFlight = 0;
  const stop = every(host.clock, 1000 / rate, async () => {
    if (inFlight >= concurrency) return;
    const { method, url } = purchases && ++sent % 4 === 0 ? buy : browse;
    const start = monotonic(host.clock);
    inFlight++;
    const reply = await client.call(url, { method, headers: { connection, 'user-agent': 'loadgenerator' } }, timeout);
    inFlight--;
    host.log(`${method} ${url.pathname} ${Math.round(monotonic(host.clock) - start)}ms ${describeReply(reply)}`);
  });
  onAbort(host.signal, stop);
  host.log(`Sending requests to ${browse.url.origin} at ${rate} per second`);
}
