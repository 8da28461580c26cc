// Generates load on a Service with GET requests through the API server's proxy. Pods do real work, which the HPA sees.
//
// Invariants: one Service at a time; at most `maxInFlight` requests in flight; none are sent while paused; stopping the
// load or deleting the Service aborts them.

import { messageOf } from '../../base/lib/errors.ts';
import type { Features } from './features.ts';
import { pageNow, repeat } from './page-time.ts';

type Dependencies = Pick<Features, 'clock' | 'connection' | 'lists' | 'serviceLoad'>;

/** Requests a second, as the slider offers them. */
export const rates = [0, 1, 2, 5, 10, 20, 50];
const maxInFlight = 30;

export class ServiceLoad {
  rate = $state(0);
  /** Responses in the last second, and their mean latency in ms. */
  answered = $state(0);
  took = $state(0);
  /** The error of the last failed request. */
  errorMessage = $state('');
  readonly namespace: string;
  readonly name: string;
  readonly #page: Dependencies;
  readonly #path: string;
  #inFlight = 0;
  #latencies: number[] = [];
  #stopTimers: (() => void)[] = [];
  #aborter = new AbortController();

  constructor(page: Dependencies, namespace: string, name: string, port: string) {
    this.#page = page;
    this.namespace = namespace;
    this.name = name;
    this.#path = `/api/v1/namespaces/${namespace}/services/${name}:${port}/proxy/`;
  }

  /** Sets the requests per second. A rate of 0 stops the load. */
  set(rate: number): void {
    const load = this.#page.serviceLoad.current;
    if (load !== this) load?.set(0);
    for (const stop of this.#stopTimers) stop();
    this.#stopTimers =
      rate > 0
        ? [repeat(1000 / rate, () => void this.#sendRequest()), repeat(1000, () => this.#updateStatistics())]
        : [];
    this.rate = rate;
    this.#page.serviceLoad.current = rate > 0 ? this : undefined;
    if (rate > 0) return;
    this.#aborter.abort();
    this.#aborter = new AbortController();
  }

  async #sendRequest(): Promise<void> {
    const { cluster } = this.#page.connection;
    const { stopped } = this.#page.clock;
    if (!cluster || stopped || this.#inFlight >= maxInFlight) return;
    this.#inFlight++;
    const began = pageNow();
    const { signal } = this.#aborter;
    try {
      const response = await cluster.fetch(this.#path, { signal });
      const text = await response.text();
      if (response.status >= 500) this.errorMessage = reasonIn(text) ?? `status ${response.status}`;
      else this.#latencies.push(pageNow() - began);
    } catch (error) {
      if (!signal.aborted) this.errorMessage = messageOf(error);
    } finally {
      this.#inFlight--;
    }
  }

  #updateStatistics(): void {
    const { services } = this.#page.lists;
    if (services.state === 'live' && !services.now.has(`${this.namespace}/${this.name}`)) this.set(0);
    const latencies = this.#latencies;
    this.#latencies = [];
    this.answered = latencies.length;
    if (latencies.length === 0) return;
    this.took = Math.round(latencies.reduce((sum, each) => sum + each, 0) / latencies.length);
    this.errorMessage = '';
  }
}

/** The API server's proxy error, without the dial prefix. */
function reasonIn(text: string): string | undefined {
  try {
    const { kind, message } = JSON.parse(text) as { kind?: string; message?: string };
    return kind === 'Status' ? message?.replace(/^error trying to reach service: (dial tcp \S+: )?/, '') : undefined;
  } catch {
    return undefined;
  }
}
