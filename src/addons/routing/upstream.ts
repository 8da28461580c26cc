// A cluster at run time: its load balancer, limits and connection pool. These outlive configuration changes.

import type { Cancel, Clock } from '../../base/env/clock.ts';
import { type Random, randomInt } from '../../base/env/random.ts';
import { onResponseEnd } from '../../base/lib/http/body.ts';
import { type ClientRequest, ConnectError, formatAddress, HttpClient } from '../../base/lib/http/client.ts';
import type { HttpResponse } from '../../base/lib/http/message.ts';
import type { Duplex, SocketAddress } from '../../base/lib/socket.ts';
import { CircuitBreaker } from './circuit-breaker.ts';
import { pickByHash } from './consistent-hash.ts';
import { Counters } from './counters.ts';
import type { Endpoint, UpstreamCluster } from './model.ts';
import { OutlierDetector } from './outlier-detector.ts';
import type { Attempt, Decision } from './request-record.ts';

export type UpstreamConnection = Duplex & Pick<Attempt, 'peerIdentity'>;
type UpstreamProtocol = 'http' | 'http2' | 'tcp';

/** Opens a connection, with TLS if the cluster has it. */
export type Connector = (
  cluster: UpstreamCluster,
  endpoint: Endpoint,
  protocol: UpstreamProtocol,
  signal?: AbortSignal,
) => Promise<UpstreamConnection>;

interface UpstreamContext {
  clock: Clock;
  random: Random;
  signal: AbortSignal;
  connect: Connector;
}

interface PickOptions {
  /** The address that the client dialled. */
  destination: SocketAddress;
  /** Avoided while there are others. */
  tried?: readonly Endpoint[];
  hashKey?: string;
}

export function tlsModeOf({ tls }: UpstreamCluster, { mtls }: Endpoint): Attempt['tls'] {
  if (tls?.mode === 'AUTO') return mtls ? 'ISTIO_MUTUAL' : undefined;
  return tls?.mode === 'DISABLE' ? undefined : tls?.mode;
}

export class Upstream {
  config: UpstreamCluster;
  readonly counters = new Counters();
  readonly breaker = new CircuitBreaker(() => this.config, this.counters);
  readonly outliers: OutlierDetector;
  readonly #context: UpstreamContext;
  /** By `Endpoint.mtls`, so that a plain-text connection is not reused once its endpoint accepts mutual TLS. */
  readonly #clients = new Map<boolean, HttpClient>();
  #nextIndex = 0;

  constructor(config: UpstreamCluster, context: UpstreamContext) {
    this.config = config;
    this.#context = context;
    this.outliers = new OutlierDetector(context.clock, this.counters);
    this.outliers.configure(config);
  }

  configure(config: UpstreamCluster): void {
    const connectionSettings = ({ tls, pool }: UpstreamCluster) => JSON.stringify([tls, pool]);
    if (connectionSettings(config) !== connectionSettings(this.config)) this.close();
    this.config = config;
    this.outliers.configure(config);
    this.breaker.dispatch();
  }

  activeRequests(endpoint: Endpoint): number {
    return this.breaker.connectionsTo(formatAddress(endpoint));
  }

  pick({ destination, tried = [], hashKey }: PickOptions, decisions: Decision[]): Endpoint | undefined {
    const { endpoints, originalDestination, balancer = 'least-request' } = this.config;
    if (originalDestination)
      return endpoints.find(({ ip, port }) => ip === destination.ip && port === destination.port) ?? destination;
    const usable = this.outliers.usable(endpoints, decisions);
    if (usable.length === 0) this.counters.add('upstream_cx_none_healthy');
    const avoided = new Set(tried.map(formatAddress));
    const untried = usable.filter((endpoint) => !avoided.has(formatAddress(endpoint)));
    let candidates = untried.length > 0 ? untried : usable;
    if (hashKey !== undefined) return pickByHash(candidates, hashKey);
    if (balancer === 'round-robin') return candidates[this.#nextIndex++ % candidates.length];
    if (balancer === 'least-request') {
      const least = Math.min(...candidates.map((endpoint) => this.activeRequests(endpoint)));
      candidates = candidates.filter((endpoint) => this.activeRequests(endpoint) === least);
    }
    return candidates[randomInt(this.#context.random, candidates.length)];
  }

  async connect(endpoint: Endpoint, protocol: UpstreamProtocol, signal?: AbortSignal): Promise<UpstreamConnection> {
    this.counters.add('upstream_cx_total');
    try {
      return await this.#context.connect(this.config, endpoint, protocol, signal);
    } catch (error) {
      this.counters.add('upstream_cx_connect_fail');
      throw error;
    }
  }

  /** A request that finds no idle connection is pending until it has one. Throws a LocalReply if too many are. */
  async send(
    endpoint: Endpoint,
    request: ClientRequest & { signal: AbortSignal },
    decisions: Decision[],
  ): Promise<HttpResponse> {
    const { breaker, counters } = this;
    const address = formatAddress(endpoint);
    const available = breaker.canConnect(address);
    const endPending =
      available && this.#clientFor(endpoint).hasIdle(endpoint) ? undefined : breaker.admit('pending', decisions);
    if (endPending) counters.add('upstream_rq_pending_total');
    if (!available) {
      const message = `The request was queued, because the limit on connections (${breaker.limit('cx')}) was reached.`;
      decisions.push({ type: 'connection-pool', source: this.config.pool?.source, message });
    }
    const onConnection = (connection: Duplex) => {
      endPending?.();
      counters.add('upstream_rq_total');
      request.onConnection?.(connection);
    };
    let release: Cancel | undefined;
    try {
      release = available ? breaker.takeConnection(address) : await breaker.queue(address, request.signal);
      const { connectTimeout } = this.config;
      const response = await this.#clientFor(endpoint).request(endpoint, { ...request, connectTimeout, onConnection });
      return onResponseEnd(response, release);
    } catch (error) {
      if (error instanceof ConnectError) counters.add('upstream_rq_pending_failure_eject');
      endPending?.();
      release?.();
      throw error;
    }
  }

  #clientFor({ mtls = false }: Endpoint): HttpClient {
    const client =
      this.#clients.get(mtls) ??
      new HttpClient(
        { ...this.#context, dial: (ip, port, options) => this.connect({ ip, port, mtls }, 'http', options?.signal) },
        this.config.pool,
      );
    this.#clients.set(mtls, client);
    return client;
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }
}
