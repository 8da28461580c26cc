// The lists from which a URL's host is resolved. They stand in for DNS records and load balancers, which in a real
// cluster outlive the control plane, so the last known list is used while the API server does not respond.

import { timeoutSignal } from '../../../base/env/clock.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { ShellIo } from '../../command.ts';

const timeoutMs = 5000;
/** For a list that the page watches, which lags the API server only slightly. */
const watchedTimeoutMs = 700;
const lastKnown = new WeakMap<Cluster, Map<string, unknown[]>>();

/** Serves one resolution. After a failure it sends no more requests. */
export class Lookups {
  hasFailed = false;
  readonly #io: Pick<ShellIo, 'fetch' | 'clock' | 'watchedList'>;
  readonly #cache: Map<string, unknown[]>;

  constructor(io: Pick<ShellIo, 'fetch' | 'clock' | 'watchedList'>, cluster: Cluster) {
    this.#io = io;
    this.#cache = lastKnown.get(cluster) ?? new Map();
    lastKnown.set(cluster, this.#cache);
  }

  /** Empty if the resource does not exist, or was never listed. */
  list = async <T>(path: string): Promise<T[]> => {
    const watched = () => this.#io.watchedList?.(path);
    if (!this.hasFailed) {
      const { signal, cancel } = timeoutSignal(this.#io.clock, watched() ? watchedTimeoutMs : timeoutMs);
      try {
        const response = await this.#io.fetch(path, { headers: { accept: 'application/json' }, signal });
        if (!response.ok && response.status !== 404) throw new Error(await response.text());
        const items: T[] = response.ok ? (await response.json()).items : [];
        this.#cache.set(path, items);
        return items;
      } catch {
        // The short timeout for a watched list does not show that the API server is down.
        const hitShortTimeout = signal.aborted && watched() !== undefined;
        if (!hitShortTimeout) this.hasFailed = true;
      } finally {
        cancel();
      }
    }
    return (watched() ?? this.#cache.get(path) ?? []) as T[];
  };
}
