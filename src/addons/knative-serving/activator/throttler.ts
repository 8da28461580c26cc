// Assigns a Revision's requests to pods with free capacity, and queues the rest. Upstream: pkg/activator/net.

import { type Random, randomInt } from '../../../base/env/random.ts';
import { Breaker } from '../queue/breaker.ts';

const queueDepth = 10_000;

export class Throttler {
  readonly #random: Random;
  readonly #limit: number;
  readonly #breaker = new Breaker(queueDepth, () => this.#reserve());
  /** By pod IP. Entries outlive `#pods`, so a pod that is briefly unhealthy keeps its count. */
  readonly #inFlight = new Map<string, number>();
  #pods: string[] = [];
  #next = 0;

  constructor(random: Random, containerConcurrency = 0) {
    this.#random = random;
    this.#limit = containerConcurrency || Infinity;
  }

  get idle(): boolean {
    return this.#breaker.queued === 0 && this.#inFlight.size === 0;
  }

  /** Sets the healthy pods. Under a concurrency limit, activator `index` of `count` uses only its share of them. */
  setPods(ips: readonly string[], index = 0, count = 1): void {
    const shares = this.#limit === Infinity ? 1 : Math.min(count, ips.length);
    this.#pods = [...ips].sort().filter((_, position) => position % shares === index % shares);
    this.#breaker.dispatch();
  }

  /** Resolves with a pod's IP, which must be released afterwards. */
  acquire(signal: AbortSignal): Promise<string> {
    return this.#breaker.acquire(signal);
  }

  release(ip: string): void {
    if (this.#load(ip) > 1) this.#inFlight.set(ip, this.#load(ip) - 1);
    else this.#inFlight.delete(ip);
    this.#breaker.dispatch();
  }

  #load(ip: string): number {
    return this.#inFlight.get(ip) ?? 0;
  }

  #reserve(): string | undefined {
    const ip = this.#choose(this.#pods.filter((pod) => this.#load(pod) < this.#limit));
    if (ip) this.#inFlight.set(ip, this.#load(ip) + 1);
    return ip;
  }

  /** First available for limits up to 3, round robin for higher ones, else the less loaded of two random pods. */
  #choose(free: string[]): string | undefined {
    if (free.length < 2 || this.#limit <= 3) return free[0];
    if (this.#limit < Infinity) return free[this.#next++ % free.length];
    const draw = () => free.splice(randomInt(this.#random, free.length), 1)[0]!;
    const [first, second] = [draw(), draw()];
    return this.#load(first) <= this.#load(second) ? first : second;
  }
}
