// A cluster at run time: its load balancer, request limit and connection pool. These outlive configuration changes.

import type { Cancel } from '../../env/clock.ts';
import { type Random, randomInt } from '../../env/random.ts';
import { onResponseEnd } from '../http/body.ts';
import { type ClientRequest, formatAddress, type HttpClient } from '../http/client.ts';
import type { HttpResponse } from '../http/message.ts';
import type { Endpoint, UpstreamCluster } from './model.ts';

export class Upstream {
  config: UpstreamCluster;
  readonly #client: HttpClient;
  readonly #random: Random;
  readonly #activeByAddress = new Map<string, number>();
  #admitted = 0;
  #turn = 0;

  constructor(config: UpstreamCluster, client: HttpClient, random: Random) {
    this.config = config;
    this.#client = client;
    this.#random = random;
  }

  /** Takes a slot and returns the function that releases it; undefined if the cluster is at its limit. */
  admit(): Cancel | undefined {
    if (this.#admitted >= (this.config.maxRequests ?? 1024)) return undefined;
    this.#admitted++;
    return () => void this.#admitted--;
  }

  activeRequests(endpoint: Endpoint): number {
    return this.#activeByAddress.get(formatAddress(endpoint)) ?? 0;
  }

  /** Avoids the endpoints in `tried` while there are others. */
  pick(tried: readonly Endpoint[] = []): Endpoint | undefined {
    const { endpoints, balancer = 'least-request' } = this.config;
    const avoided = new Set(tried.map(formatAddress));
    const untried = endpoints.filter((endpoint) => !avoided.has(formatAddress(endpoint)));
    let candidates = untried.length > 0 ? untried : endpoints;
    if (balancer === 'round-robin') return candidates[this.#turn++ % candidates.length];
    if (balancer === 'least-request') {
      const least = Math.min(...candidates.map((endpoint) => this.activeRequests(endpoint)));
      candidates = candidates.filter((endpoint) => this.activeRequests(endpoint) === least);
    }
    return candidates[randomInt(this.#random, candidates.length)];
  }

  async send(endpoint: Endpoint, request: ClientRequest): Promise<HttpResponse> {
    this.#count(endpoint, 1);
    try {
      const response = await this.#client.request(endpoint, { ...request, connectTimeout: this.config.connectTimeout });
      return onResponseEnd(response, () => this.#count(endpoint, -1));
    } catch (error) {
      this.#count(endpoint, -1);
      throw error;
    }
  }

  #count(endpoint: Endpoint, change: number): void {
    const active = this.activeRequests(endpoint) + change;
    if (active > 0) this.#activeByAddress.set(formatAddress(endpoint), active);
    else this.#activeByAddress.delete(formatAddress(endpoint));
  }

  close(): void {
    this.#client.close();
  }
}
