// The proxy engine: selects a route, runs the filters and the router, and records the result.
// Invariant: every request produces exactly one record, when its response has ended.

import type { ContainerHost } from '../../cri/hosted-container.ts';
import type { Duplex } from '../../cri/runtime.ts';
import type { Env } from '../../env/env.ts';
import { randomUuid } from '../../env/random.ts';
import { toBytes } from '../../lib/encoding/bytes.ts';
import { messageOf } from '../../lib/errors.ts';
import { type BodyOutcome, discard, isStream, observeStream, onResponseEnd } from '../http/body.ts';
import { formatAddress, HttpClient } from '../http/client.ts';
import { HttpError, type HttpResponse, textResponse } from '../http/message.ts';
import type { ServerRequest } from '../http/server.ts';
import { corsFilter } from './cors.ts';
import { Exchange, LocalReply, type ProxyFilter } from './exchange.ts';
import type { Listener, UpstreamCluster } from './model.ts';
import type { RequestRecord } from './request-record.ts';
import { selectRoute } from './route-table.ts';
import { type RouterContext, routeRequest } from './router.ts';
import { misdirectedRequestFilter, serverNameOf } from './tls-termination.ts';
import { changeHeaders, normalizeTarget } from './transform.ts';
import { Upstream } from './upstream.ts';

const maxRecords = 500;
const maxRecordedText = 1024;

interface EngineOptions {
  filters?: readonly ProxyFilter[];
  /** Layers a protocol such as TLS over each new connection to a cluster. */
  wrapUpstream?(connection: Duplex, cluster: UpstreamCluster, signal?: AbortSignal): Promise<Duplex>;
  onRecord?(record: RequestRecord): void;
}

type EngineHost = Pick<ContainerHost, 'clock' | 'dial' | 'signal'>;

export class ProxyEngine {
  readonly upstreams = new Map<string, Upstream>();
  /** The most recent requests, in order of completion. */
  readonly records: RequestRecord[] = [];
  readonly #env: Env;
  readonly #host: EngineHost;
  readonly #options: EngineOptions;
  readonly #filters: readonly ProxyFilter[];
  readonly #context: RouterContext;

  constructor(env: Env, host: EngineHost, options: EngineOptions = {}) {
    this.#env = env;
    this.#host = host;
    this.#options = options;
    this.#filters = [misdirectedRequestFilter, corsFilter, ...(options.filters ?? [])];
    this.#context = { clock: host.clock, random: env.random, upstreams: this.upstreams };
  }

  setClusters(clusters: readonly UpstreamCluster[]): void {
    const names = new Set(clusters.map(({ name }) => name));
    for (const [name, upstream] of this.upstreams) {
      if (names.has(name)) continue;
      upstream.close();
      this.upstreams.delete(name);
    }
    for (const cluster of clusters) {
      const upstream = this.upstreams.get(cluster.name);
      if (upstream) upstream.config = cluster;
      else this.upstreams.set(cluster.name, this.#createUpstream(cluster));
    }
  }

  #createUpstream(cluster: UpstreamCluster): Upstream {
    const { clock, signal } = this.#host;
    const dial: EngineHost['dial'] = async (ip, port, options) => {
      const connection = await this.#host.dial(ip, port, options);
      return this.#options.wrapUpstream?.(connection, upstream.config, options?.signal) ?? connection;
    };
    const upstream = new Upstream(cluster, new HttpClient({ clock, signal, dial }), this.#env.random);
    return upstream;
  }

  async handle(listener: Listener, request: ServerRequest): Promise<HttpResponse> {
    const exchange = this.#begin(listener, request);
    let response = await this.#runFilters(exchange, 0);
    if (listener.serverHeader) response.headers.set('server', listener.serverHeader);
    try {
      changeHeaders(response.headers, exchange.route?.responseHeaders);
      changeHeaders(response.headers, exchange.backend?.responseHeaders);
    } catch (error) {
      discard(response);
      response = localResponse(exchange, error);
    }
    exchange.record.status = response.status;
    const observed = onResponseEnd(
      response,
      (outcome) => this.#end(exchange, outcome),
      (chunk) => exchange.countBytes('bytesSent', chunk),
    );
    if (response.status === 0) request.signal.throwIfAborted();
    return observed;
  }

  #begin(listener: Listener, request: ServerRequest): Exchange {
    const { headers, info, body } = request;
    headers.set('x-forwarded-for', [...headers.getAll('x-forwarded-for'), info.source.ip].join(','));
    headers.set('x-forwarded-proto', listener.tls ? 'https' : 'http');
    if (!headers.get('x-request-id')) headers.set('x-request-id', randomUuid(this.#env.random));
    const header = (name: string) => headers.get(name)?.slice(0, maxRecordedText);
    const exchange = new Exchange(this.#host.clock, listener, request, {
      requestId: header('x-request-id') ?? '',
      startTime: this.#env.clock.now(),
      duration: 0,
      downstream: {
        remote: formatAddress(info.source),
        local: formatAddress(info.destination),
        serverName: serverNameOf(request),
      },
      method: request.method.slice(0, maxRecordedText),
      authority: header('host') ?? '',
      path: request.target.slice(0, maxRecordedText),
      protocol: request.version,
      userAgent: header('user-agent'),
      forwardedFor: header('x-forwarded-for'),
      decisions: [],
      attempts: [],
      status: 0,
      flags: [],
      details: 'via_upstream',
      bytesReceived: 0,
      bytesSent: 0,
    });
    const onChunk = (chunk: Uint8Array) => exchange.countBytes('bytesReceived', chunk);
    if (isStream(body)) request.body = observeStream(body, { onChunk });
    else if (body) onChunk(toBytes(body));
    request.target = normalizeTarget(request);
    exchange.route = selectRoute(listener, request);
    exchange.record.route = exchange.route?.source;
    return exchange;
  }

  /** Never rejects, so that each filter sees the local replies of those after it as responses. */
  async #runFilters(exchange: Exchange, index: number): Promise<HttpResponse> {
    const filter = this.#filters[index];
    try {
      if (filter) return await filter(exchange, () => this.#runFilters(exchange, index + 1));
      return await routeRequest(this.#context, exchange);
    } catch (error) {
      return localResponse(exchange, error);
    }
  }

  #end(exchange: Exchange, outcome: BodyOutcome): void {
    if (outcome !== 'complete') {
      if (exchange.signal.aborted) exchange.recordReply(exchange.signal.reason);
      else if (outcome === 'cancelled') exchange.recordReply({ details: 'downstream_remote_disconnect', flag: 'DC' });
      else exchange.recordReply({ details: 'upstream_reset_after_response_started', flag: 'UC' });
    }
    exchange.end();
    if (this.records.push(exchange.record) > maxRecords) this.records.shift();
    this.#options.onRecord?.(exchange.record);
  }
}

function localResponse(exchange: Exchange, error: unknown): HttpResponse {
  let reply: LocalReply;
  if (error instanceof LocalReply) reply = error;
  else if (error instanceof HttpError) reply = new LocalReply(error.status, error.message, 'http1.codec_error', 'DPE');
  else reply = new LocalReply(500, messageOf(error), 'internal_error');
  exchange.recordReply(reply);
  return textResponse(reply.status, reply.message, reply.flag === 'UO' ? { 'x-envoy-overloaded': 'true' } : {});
}
