// A World's network. A request is a function call, and watchers share the API server's parsed objects, which is
// cheaper than the links of the simulation's own network.

import type { Pod } from '../../api/generated/types.ts';
import { getControllerOf } from '../../client/index.ts';
import type { Env } from '../../env/env.ts';
import type { Network } from '../../env/network.ts';
import { LocalNetwork } from '../../env/node/local-network.ts';
import { bufferedResponse } from '../../lib/http/buffered-http.ts';
import { getOrInsert } from '../../lib/maps.ts';

/** Only writes take time. It keeps two controllers that undo each other's work from stopping the clock. */
const writeLatencyMs = 1;
/**
 * A controller replaces a pod that its kubelet rejects at once, and for ever. After this many, each further pod is
 * delayed, so that an experiment does not create thousands.
 */
const throttle = { failedPods: 3, latencyMs: 5000 };
const eventsPath = /\/namespaces\/[^/]+\/events(\/|$)/;

export class WorldNetwork {
  readonly #network = new LocalNetwork();
  /** The UIDs of failed pods, by that of their controller. */
  readonly #failedPods = new Map<string, Set<string>>();

  /** The network as a process sees it. Events are discarded, because no component reads them. */
  connect({ name, clock }: Env): Network {
    const network = this.#network.for(name);
    return {
      ...network,
      fetch: (input, init = {}) => {
        if ((init.method ?? 'GET') === 'GET') return network.fetch(input, init);
        const url = String(input);
        if (eventsPath.test(url)) return Promise.resolve(bufferedResponse('{}', { headers: {} }));
        const latencyMs = this.#isThrottled(url, init) ? throttle.latencyMs : writeLatencyMs;
        return new Promise((resolve) => clock.after(latencyMs, () => resolve(network.fetch(input, init))));
      },
    };
  }

  disconnect(name: string): void {
    this.#network.takeDown(name);
  }

  observe({ metadata, status }: Pod): void {
    const controller = status?.phase === 'Failed' && !metadata.deletionTimestamp && getControllerOf(metadata);
    if (controller) getOrInsert(this.#failedPods, controller.uid, () => new Set()).add(metadata.uid ?? '');
  }

  #isThrottled(url: string, { method, body }: RequestInit): boolean {
    if (this.#failedPods.size === 0 || method !== 'POST' || !url.endsWith('/pods')) return false;
    const controller = getControllerOf((JSON.parse(String(body)) as Pod).metadata);
    return (this.#failedPods.get(controller?.uid ?? '')?.size ?? 0) >= throttle.failedPods;
  }
}
