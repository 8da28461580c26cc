// Whose turn it is among the endpoints of one service port. Upstream: pkg/proxy/userspace/roundrobin.go of v1.25.

import type { Clock } from '../../env/clock.ts';
import { addressOf, type ProxyEndpoint } from '../endpoints.ts';

export class RoundRobin {
  endpoints: readonly ProxyEndpoint[] = [];
  /** 0: clients are not remembered. */
  affinitySeconds = 0;
  readonly #clock: Clock;
  /** By the client's address, the one that was seen last at the end. */
  readonly #remembered = new Map<string, { address: string; seen: number }>();
  #turn = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** All endpoints, in the order in which they are tried for a new connection of this client. */
  order(client: string): ProxyEndpoint[] {
    const { endpoints } = this;
    for (const [each, { seen }] of this.#remembered) {
      if (this.#clock.now() - seen < this.affinitySeconds * 1000) break;
      this.#remembered.delete(each);
    }
    const known = this.#remembered.get(client)?.address;
    let first = endpoints.findIndex((endpoint) => addressOf(endpoint) === known);
    if (first < 0) first = this.#turn++ % (endpoints.length || 1);
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }

  remember(client: string, endpoint: ProxyEndpoint): void {
    this.#remembered.delete(client);
    this.#remembered.set(client, { address: addressOf(endpoint), seen: this.#clock.now() });
  }
}
