// The proxy engine: selects a route, runs the filters and the router, and records the result.
// Invariant: every request produces exactly one record, when its response has ended.

import type { Env } from '../../base/env/env.ts';
import { randomUuid } from '../../base/env/random.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type BodyOutcome, discard, isStream, observeStream, onResponseEnd } from '../../base/lib/http/body.ts';
import { formatAddress } from '../../base/lib/http/client.ts';
import { HttpError, type HttpResponse, textResponse } from '../../base/lib/http/message.ts';
import type { ServerRequest } from '../../base/lib/http/server.ts';
import type { ConnectionInfo } from '../../base/lib/socket.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { Exchange, type ProxyFilter } from './exchange.ts';
import { LocalReply } from './local-reply.ts';
import type { Listener, UpstreamCluster } from './model.ts';
import type { RequestRecord } from './request-record.ts';
import { type RouterContext, routeRequest } from './router.ts';
import { changeHeaders, normalizeTarget } from './transform.ts';
import { type Connector, Upstream } from './upstream.ts';

const maxRecords = 500;
const maxRecordedText = 1024;

interface EngineOptions {
  /** Default: plain TCP. */
  connect?: Connector;
  onRecord?(record: RequestRecord): void;
}

/** What the listener knows about a connection. */
interface Peer extends ConnectionInfo {
  direction?: RequestRecord['direction'];
  serverName?: string;
  peerIdentity?: string;
}

interface RequestContext {
  peer: Peer;
  scheme: Exchange['scheme'];
  filters: readonly ProxyFilter[];
}

type EngineHost = Pick<ContainerHost, 'clock' | 'dial' | 'signal'>;

export class ProxyEngine {
  readonly upstreams = new Map<string, Upstream>();
  /** The most recent requests, in order of completion. */
  readonly records: RequestRecord[] = [];
  readonly #env: Env;
  readonly #host: EngineHost;
  readonly #options: EngineOptions;
  readonly #context: RouterContext;

  constructor(env: Env, host: EngineHost, options: EngineOptions = {}) {
    this.#env = env;
    this.#host = host;
    this.#options = options;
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
      if (upstream) upstream.configure(cluster);
      else this.upstreams.set(cluster.name, this.#createUpstream(cluster));
    }
  }

  #createUpstream(cluster: UpstreamCluster): Upstream {
    const { clock, signal } = this.#host;
    const dial: Connector = (_cluster, { ip, port }, _protocol, signal) => this.#host.dial(ip, port, { signal });
    return new Upstream(cluster, { clock, signal, random: this.#env.random, connect: this.#options.connect ?? dial });
  }

  /** The record of a connection, to which a request adds its own fields. */
  createRecord({ direction, source, destination, serverName, peerIdentity }: Peer): RequestRecord {
    return {
      requestId: '',
      startTime: this.#env.clock.now(),
      duration: 0,
      direction,
      downstream: { remote: formatAddress(source), local: formatAddress(destination), serverName, peerIdentity },
      method: '',
      authority: '',
      path: '',
      protocol: 'TCP',
      decisions: [],
      attempts: [],
      status: 0,
      flags: [],
      details: '',
      bytesReceived: 0,
      bytesSent: 0,
    };
  }

  publish(record: RequestRecord): void {
    this.#options.onRecord?.(record);
    this.records.push(record);
    if (this.records.length > maxRecords) this.records.shift();
  }

  async handle(listener: Listener, request: ServerRequest, context: RequestContext): Promise<HttpResponse> {
    const exchange = this.#begin(listener, request, context);
    let response = await this.#runFilters(exchange, context.filters);
    if (listener.serverHeader) response.headers.set('server', listener.serverHeader);
    try {
      changeHeaders(response.headers, exchange.route?.responseHeaders);
      changeHeaders(response.headers, exchange.backend?.responseHeaders);
    } catch (error) {
      discard(response);
      response = localResponse(exchange, error);
    }
    exchange.record.status = response.status;
    if (response.status >= 300 && response.status < 400)
      exchange.record.location = response.headers.get('location')?.slice(0, maxRecordedText);
    const observed = onResponseEnd(
      response,
      (outcome) => this.#end(exchange, outcome),
      (chunk) => exchange.countBytes('bytesSent', chunk),
    );
    // Status 0 is the local reply for a client that has disconnected.
    if (response.status === 0) request.signal.throwIfAborted();
    return observed;
  }

  #begin(listener: Listener, request: ServerRequest, { peer, scheme }: RequestContext): Exchange {
    const { headers, body } = request;
    const exchange = new Exchange(this.#host.clock, listener, request, this.createRecord(peer));
    exchange.scheme = scheme;
    if (!exchange.inSidecar)
      headers.set('x-forwarded-for', [...headers.getAll('x-forwarded-for'), peer.source.ip].join(','));
    if (!exchange.inSidecar || !headers.has('x-forwarded-proto')) headers.set('x-forwarded-proto', scheme);
    if (!headers.get('x-request-id')) headers.set('x-request-id', randomUuid(this.#env.random));
    const header = (name: string) => headers.get(name)?.slice(0, maxRecordedText);
    Object.assign(exchange.record, {
      requestId: header('x-request-id'),
      method: request.method.slice(0, maxRecordedText),
      authority: header('host') ?? '',
      path: request.target.slice(0, maxRecordedText),
      scheme,
      protocol: request.version,
      userAgent: header('user-agent'),
      forwardedFor: header('x-forwarded-for'),
      details: 'via_upstream',
    } satisfies Partial<RequestRecord>);
    const onChunk = (chunk: Uint8Array) => exchange.countBytes('bytesReceived', chunk);
    if (isStream(body)) request.body = observeStream(body, { onChunk });
    else if (body) onChunk(toBytes(body));
    request.target = normalizeTarget(request);
    exchange.selectRoute();
    return exchange;
  }

  /** Never rejects, so that each filter sees the local replies of those after it as responses. */
  async #runFilters(exchange: Exchange, [filter, ...rest]: readonly ProxyFilter[]): Promise<HttpResponse> {
    try {
      if (filter) return await filter(exchange, () => this.#runFilters(exchange, rest));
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
    this.publish(exchange.record);
  }
}

function localResponse(exchange: Exchange, error: unknown): HttpResponse {
  let reply: LocalReply;
  if (error instanceof LocalReply) reply = error;
  else if (error instanceof HttpError) reply = new LocalReply(error.status, error.message, 'http1.codec_error', 'DPE');
  else reply = new LocalReply(500, messageOf(error), 'internal_error');
  exchange.recordReply(reply);
  const response = textResponse(reply.status, reply.message, reply.message ? { 'content-type': 'text/plain' } : {});
  if (reply.flag === 'UO') response.headers.set('x-envoy-overloaded', 'true');
  return response;
}
