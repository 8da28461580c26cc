// What a World's components need not send, or not yet.

import type { Env } from '../../../base/env/env.ts';
import type { Network } from '../../../base/env/network.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { type CycleDetector, slotOf } from './cycles.ts';

const eventsPath = /\/namespaces\/[^/]+\/events(\/|$)/;

/**
 * Further turns of a cycle would show nothing new, so its next pods are held back until `release`. Their controller gets
 * its response at once, and waits for them as it would behind a slow watch.
 */
export class WorldNetwork {
  readonly #cycles: Pick<CycleDetector, 'isRunning' | 'running'>;
  /** The requests that create pods, by slot. */
  readonly #held = new Map<string, (() => Promise<Response>)[]>();

  constructor(cycles: Pick<CycleDetector, 'isRunning' | 'running'>) {
    this.#cycles = cycles;
  }

  /** The network as a process sees it. Events are discarded, because no component reads them. */
  connect({ network }: Env): Network {
    return {
      ...network,
      fetch: (input, init = {}) => {
        if ((init.method ?? 'GET') === 'GET') return network.fetch(input, init);
        const url = String(input);
        if (eventsPath.test(url)) return respond({});
        const pod = this.#podOfCycle(url, init);
        if (!pod) return network.fetch(input, init);
        const { name, generateName } = pod.metadata;
        const held = getOrInsert(this.#held, slotOf(pod)!, () => []);
        // A StatefulSet asks for the same pod again in each reconcile.
        if (!name || held.length === 0) held.push(() => network.fetch(input, { ...init, signal: null }));
        return respond({ ...pod, metadata: { ...pod.metadata, name: name ?? generateName } });
      },
    };
  }

  release(slot: string): void {
    // If a request fails, the controller notices that its pod is missing.
    for (const send of this.#held.get(slot) ?? []) send().catch(() => {});
    this.#held.delete(slot);
  }

  #podOfCycle(url: string, { method, body }: RequestInit): Pod | undefined {
    if (method !== 'POST' || !url.endsWith('/pods') || this.#cycles.running().length === 0) return undefined;
    const pod = JSON.parse(String(body)) as Pod;
    return this.#cycles.isRunning(slotOf(pod)) ? pod : undefined;
  }
}

const respond = (body: object) => Promise.resolve(bufferedResponse(JSON.stringify(body), { headers: {} }));
