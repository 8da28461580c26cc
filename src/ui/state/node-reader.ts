// Reads logs and pod inspections for diagnoses. The page repeats its diagnoses every few seconds, and each read wakes
// an emulated machine, so results are cached.

import { sleep } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import type { KubeObject } from '../../explain/cluster-reader.ts';

/** A frozen or partitioned node never responds. */
const timeoutMs = 5000;
const cacheMs = 15_000;

export class NodeReader {
  readonly #fetch: (path: string, init: RequestInit) => Promise<Response>;
  readonly #cache = new Map<string, { time: number; text: Promise<string | undefined> }>();

  constructor(fetch: (path: string, init: RequestInit) => Promise<Response>) {
    this.#fetch = fetch;
  }

  read(path: string): Promise<string | undefined> {
    const abort = new AbortController();
    const request = path.includes('#')
      ? import('../../explain/pod-port.ts').then((port) => port.fetchForwarded(this.#fetch, path, abort.signal))
      : this.#fetch(path, { signal: abort.signal });
    const text = request.then((response) => (response.ok ? response.text() : undefined));
    return Promise.race([text.catch(() => undefined), sleep(dilatedClock, timeoutMs).then(() => void abort.abort())]);
  }

  /** Any change of the pod invalidates its entries. A paused node is not read, because that would run it. */
  async cached(path: string, pod: KubeObject, now: number, paused: boolean): Promise<string | undefined> {
    for (const [key, { time }] of this.#cache) if (now - time > cacheMs) this.#cache.delete(key);
    const key = `${pod.metadata.resourceVersion} ${path}`;
    if (!this.#cache.has(key) && !paused) this.#cache.set(key, { time: now, text: this.read(path) });
    return this.#cache.get(key)?.text;
  }
}
