// A read-only view of a cluster that runs in another tab (the other end is share-cluster.ts). It follows whatever tab
// runs the cluster, and the next one after it.

import { type Clock, sleep, timeoutSignal } from '../../base/env/clock.ts';
import { randomHex } from '../../base/env/random.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { connectToTab } from '../../base/env/worker/broadcast-link.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import type { ClusterConfig } from '../config/config.ts';
import { LinkedCluster } from '../link/linked-cluster.ts';
import { channelName, tabPaths } from './share-cluster.ts';

/** Timeout for the leader tab's responses. */
const timeoutMs = 5000;
const handOverTimeoutMs = 10_000;
const retryDelayMs = 100;

export class FollowerCluster extends LinkedCluster {
  readonly #real: Clock;
  #watching: AbortController | undefined;

  /** `real`: the wall clock. */
  constructor(config: ClusterConfig, real: Clock) {
    const connect = async () => connectToTab(channelName(config.name), randomHex(systemRandom, 16));
    super({ config, real, connect, readOnly: true, timeoutMs });
    this.#real = real;
  }

  /** Reports whether this tab is visible. The cluster runs while any of its tabs is. */
  setWatching(watching: boolean): void {
    if (watching === (this.#watching !== undefined)) return;
    this.#watching?.abort();
    this.#watching = watching ? new AbortController() : undefined;
    if (this.#watching) void this.#watch(this.#watching.signal);
  }

  /** Keeps a request open at whatever tab runs the cluster. */
  async #watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await (await this.fetch(tabPaths.watching, { signal })).text();
      } catch {
        // The leader tab closed, or this one is no longer visible.
      }
      await sleep(this.#real, retryDelayMs);
    }
  }

  /** Moves the cluster to this tab. Rejects if the other tab does not respond. */
  async takeOver(): Promise<void> {
    const { signal, cancel } = timeoutSignal(this.#real, handOverTimeoutMs);
    try {
      await abortable(this.fetch(tabPaths.handOver, { method: 'POST', signal }), signal);
    } catch {
      throw new Error('the other tab is not responding: close it, and the cluster starts here');
    } finally {
      cancel();
    }
  }

  override stop(): Promise<void> {
    this.setWatching(false);
    return super.stop();
  }
}
