// The self-test's access to the API server. Every wait is bounded, whatever state the cluster is in.

import { type Clock, timeoutSignal } from '../../../../base/env/clock.ts';
import { abortable } from '../../../../base/lib/async/abortable.ts';
import type { Cluster } from '../../../../cluster/cluster.ts';
import { type KubernetesObject, type Resource, RestClient } from '../../../../kubernetes/client/index.ts';

export interface Selection {
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
}

export class TestApi {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly #signal: AbortSignal;

  /** `signal` ends all requests and waits. */
  constructor(api: Pick<Cluster, 'fetch'>, clock: Clock, requestTimeoutMs: number, signal: AbortSignal) {
    this.clock = clock;
    this.#signal = signal;
    this.client = new RestClient({
      // A paused cluster does not notice that a request is aborted.
      fetch(path, init) {
        const ended = AbortSignal.any([signal, ...(init?.signal ? [init.signal] : [])]);
        return abortable(api.fetch(path, { ...init, signal: ended }), ended);
      },
      server: '',
      userAgent: 'drydock-self-test',
      clock,
      timeoutSeconds: requestTimeoutMs / 1000,
    });
  }

  /** Resolves with undefined when the time is up. The signal that `work` gets is aborted afterwards. */
  async within<T>(timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> {
    const done = new AbortController();
    const { signal, cancel } = timeoutSignal(this.clock, timeoutMs, AbortSignal.any([this.#signal, done.signal]));
    try {
      return await abortable(work(signal), signal);
    } catch (error) {
      if (!signal.aborted || this.#signal.aborted) throw error;
      return undefined;
    } finally {
      done.abort();
      cancel();
    }
  }

  /** Resolves with the first thing that `pick` finds in an object, as it is now or after a change. */
  async watchFor<T extends KubernetesObject, Found>(
    of: Resource<T>,
    { namespace, ...selectors }: Selection,
    signal: AbortSignal,
    pick: (object: T) => Found | undefined,
  ): Promise<Found> {
    for (;;) {
      for await (const { type, object } of this.client.watch(of, namespace, { ...selectors, signal })) {
        const found = type === 'ADDED' || type === 'MODIFIED' ? pick(object) : undefined;
        if (found !== undefined) return found;
      }
      signal.throwIfAborted();
    }
  }
}
