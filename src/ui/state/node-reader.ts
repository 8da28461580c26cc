// Reads what only a node knows, for the page's diagnoses of pods: a container's log, the runtime's inspection of a pod,
// or the response of one of its ports. Each is named by its path on the API server.
//
// The page repeats its diagnoses every few seconds, and each read wakes an emulated machine, so results can be cached.

import { timeoutSignal } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import type { KubeObject } from '../../explain/cluster-reader.ts';
import { readNodePath } from '../../explain/create-reader.ts';

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;

/** A frozen or partitioned node never responds. */
const timeoutMs = 5000;
const cacheMs = 15_000;

export class NodeReader {
  readonly #fetch: Fetch;
  readonly #cache = new Map<string, { readAt: number; text: Promise<string | undefined> }>();

  constructor(fetch: Fetch) {
    this.#fetch = fetch;
  }

  /** The response's body, or undefined for an error status. Rejects with a TimeoutError if the node is silent. */
  read(path: string): Promise<string | undefined> {
    // The dilated clock slows down with the cluster, so a busy computer does not cause a timeout.
    const { signal, cancel } = timeoutSignal(dilatedClock, timeoutMs);
    return abortable(readNodePath(this.#fetch, path, signal), signal).finally(cancel);
  }

  /** Like `read`, but reuses a recent result for the same version of the pod. `now` is the cluster's time. */
  async readCached(path: string, pod: KubeObject, now: number, isPaused: boolean): Promise<string | undefined> {
    for (const [key, { readAt }] of this.#cache) {
      if (now - readAt > cacheMs) this.#cache.delete(key);
    }
    const key = `${pod.metadata.resourceVersion} ${path}`;
    // A paused machine runs while it serves a request, so a paused cluster gets only what is cached.
    if (!this.#cache.has(key) && !isPaused) this.#cache.set(key, { readAt: now, text: this.read(path) });
    return this.#cache.get(key)?.text;
  }
}
