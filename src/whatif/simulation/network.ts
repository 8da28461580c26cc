// What a World's components need not send, or only slowly.

import type { Pod } from '../../api/generated/types.ts';
import { getControllerOf } from '../../client/index.ts';
import type { Env } from '../../env/env.ts';
import type { Network } from '../../env/network.ts';
import { bufferedResponse } from '../../lib/http/buffered-http.ts';
import { getOrInsert } from '../../lib/maps.ts';

/**
 * A controller replaces a pod that its kubelet rejects at once, and for ever. After so many, each further pod is
 * delayed, so that an experiment does not create thousands.
 */
const throttles = [
  // Just below a request's timeout.
  { failedPods: 15, latencyMs: 29_000 },
  { failedPods: 3, latencyMs: 5000 },
];
const eventsPath = /\/namespaces\/[^/]+\/events(\/|$)/;

export class WorldNetwork {
  /** The UIDs of failed pods, by that of their controller. */
  readonly #failedPods = new Map<string, Set<string>>();

  /** The network as a process sees it. Events are discarded, because no component reads them. */
  connect({ network, clock }: Env): Network {
    return {
      ...network,
      fetch: (input, init = {}) => {
        if ((init.method ?? 'GET') === 'GET') return network.fetch(input, init);
        const url = String(input);
        if (eventsPath.test(url)) return Promise.resolve(bufferedResponse('{}', { headers: {} }));
        const throttle = this.#throttleOf(url, init);
        if (!throttle) return network.fetch(input, init);
        return new Promise((resolve) => clock.after(throttle.latencyMs, () => resolve(network.fetch(input, init))));
      },
    };
  }

  observe({ metadata, status }: Pod): void {
    const controller = status?.phase === 'Failed' && !metadata.deletionTimestamp && getControllerOf(metadata);
    if (controller) getOrInsert(this.#failedPods, controller.uid, () => new Set()).add(metadata.uid ?? '');
  }

  #throttleOf(url: string, { method, body }: RequestInit): { latencyMs: number } | undefined {
    if (this.#failedPods.size === 0 || method !== 'POST' || !url.endsWith('/pods')) return undefined;
    const controller = getControllerOf((JSON.parse(String(body)) as Pod).metadata);
    const failed = this.#failedPods.get(controller?.uid ?? '')?.size ?? 0;
    return throttles.find(({ failedPods }) => failed >= failedPods);
  }
}
