// Envoy's limits on a cluster's requests, connections, pending requests and retries. An HTTP/1.1 request occupies one
// connection, and only connections in use are counted.

import type { Cancel } from '../../base/env/clock.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import type { Counters } from './counters.ts';
import { resetReply } from './local-reply.ts';
import type { UpstreamCluster } from './model.ts';
import type { Decision } from './request-record.ts';

/** Istio has no such limit. It bounds the memory of loops and retry storms. */
const hardLimit = 1024;

/** Each has the name of its gauge in Envoy. */
const resources = {
  rq: { noun: 'requests in flight', overflow: 'upstream_rq_pending_overflow' },
  pending: { noun: 'requests waiting for a connection', overflow: 'upstream_rq_pending_overflow' },
  cx: { noun: 'connections', overflow: 'upstream_cx_overflow' },
  retries: { noun: 'retries in flight', overflow: 'upstream_rq_retry_overflow' },
};
export type Resource = keyof typeof resources;

export class CircuitBreaker {
  readonly used = { rq: 0, pending: 0, cx: 0, retries: 0 };
  readonly #cluster: () => UpstreamCluster;
  readonly #counters: Counters;
  readonly #connections = new Map<string, number>();
  readonly #queue = new Set<{ address: string; start(): void }>();

  constructor(cluster: () => UpstreamCluster, counters: Counters) {
    this.#cluster = cluster;
    this.#counters = counters;
  }

  limit(resource: Resource): number {
    const { maxRequests, pool } = this.#cluster();
    const limits = {
      rq: maxRequests,
      pending: pool?.maxPendingRequests,
      cx: pool?.maxConnections,
      retries: pool?.maxRetries,
    };
    return Math.min(limits[resource] || hardLimit, hardLimit);
  }

  /** Records an overflow if the resource is used up. */
  overflows(resource: Resource, decisions: Decision[]): boolean {
    const limit = this.limit(resource);
    if (this.used[resource] < limit) return false;
    const { noun, overflow } = resources[resource];
    const { pool, source } = this.#cluster();
    this.#counters.add(overflow);
    decisions.push({
      type: 'connection-pool',
      source: limit < hardLimit ? (pool?.source ?? source) : undefined,
      message: `The circuit breaker is open: the limit on ${noun} (${limit}) was reached.`,
      rejected: true,
    });
    return true;
  }

  /** Returns the function that releases the resource, which may be called repeatedly. */
  take(resource: Resource): Cancel {
    let held = true;
    this.used[resource]++;
    return () => {
      if (held) this.used[resource]--;
      held = false;
    };
  }

  /** Like `take`, but throws Envoy's reply on overflow. */
  admit(resource: Resource, decisions: Decision[]): Cancel {
    if (this.overflows(resource, decisions)) throw resetReply('overflow', 'UO');
    return this.take(resource);
  }

  connectionsTo(address: string): number {
    return this.#connections.get(address) ?? 0;
  }

  /** As in Envoy, each endpoint may have one connection regardless of the limit. */
  canConnect(address: string): boolean {
    return this.used.cx < this.limit('cx') || !this.#connections.has(address);
  }

  takeConnection(address: string): Cancel {
    const release = this.take('cx');
    this.#connections.set(address, this.connectionsTo(address) + 1);
    return () => {
      release();
      if (this.connectionsTo(address) > 1) this.#connections.set(address, this.connectionsTo(address) - 1);
      else this.#connections.delete(address);
      this.dispatch();
    };
  }

  /** Waits in order of arrival, and then takes a connection. */
  queue(address: string, signal: AbortSignal): Promise<Cancel> {
    this.#counters.add('upstream_cx_overflow');
    return new Promise((resolve, reject) => {
      const start = () => {
        unsubscribe();
        resolve(this.takeConnection(address));
      };
      const waiter = { address, start };
      this.#queue.add(waiter);
      const unsubscribe = onAbort(signal, () => {
        this.#queue.delete(waiter);
        reject(signal.reason);
      });
    });
  }

  dispatch(): void {
    for (const waiter of this.#queue) {
      if (!this.canConnect(waiter.address)) continue;
      this.#queue.delete(waiter);
      waiter.start();
    }
  }
}
