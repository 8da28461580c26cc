// Round-robin load balancing for one Service port. Upstream: pkg/proxy/userspace/roundrobin.go of v1.25.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { addressOf, type ProxyEndpoint } from '../endpoints.ts';

export class RoundRobin {
  endpoints: readonly ProxyEndpoint[] = [];
  /** 0 disables session affinity. */
  affinitySeconds = 0;
  readonly #clock: Clock;
  /** The session affinity entries, by client IP, least recently seen first. */
  readonly #affinity = new Map<string, { address: string; seen: number }>();
  #nextIndex = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** All endpoints, in the order in which they are tried for a new connection of this client. */
  order(client: string): ProxyEndpoint[] {
    const { endpoints } = this;
    for (const [each, { seen }] of this.#affinity) {
      if (monotonic(this.#clock) - seen < this.affinitySeconds * 1000) break;
      this.#affinity.delete(each);
    }
    const known = this.#affinity.get(client)?.address;
    let first = endpoints.findIndex((endpoint) => addressOf(endpoint) === known);
    if (first < 0) first = this.#nextIndex++ % (endpoints.length || 1);
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }

  remember(client: string, endpoint: ProxyEndpoint): void {
    this.#affinity.delete(client);
    this.#affinity.set(client, { address: addressOf(endpoint), seen: monotonic(this.#clock) });
  }
}
