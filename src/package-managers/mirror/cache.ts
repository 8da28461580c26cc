// Caches the registries' responses by URL for all nodes and sandboxes. A storage failure is a cache miss.
// Each key holds its entry's time and size, so nodes share the store without an index that they would have to lock.

import type { Clock } from '../../base/env/clock.ts';
import type { BlobStore } from '../../nodes/image-store/blob-cache.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';

const defaultCapacityBytes = 256e6;

export class PackageCache {
  readonly #store: BlobStore | undefined;
  readonly #clock: Pick<Clock, 'now'>;
  readonly #capacity: number;

  constructor(store: BlobStore | undefined, clock: Pick<Clock, 'now'>, capacity = defaultCapacityBytes) {
    this.#store = store;
    this.#clock = clock;
    this.#capacity = capacity;
  }

  async urls(): Promise<Set<string>> {
    return new Set((await this.#entries()).map(({ url }) => url));
  }

  /** `age` is in ms. Sandboxes have different clocks, so it may be negative. */
  async get(url: string): Promise<{ bytes: Bytes; age: number } | undefined> {
    const entry = (await this.#entries()).find((each) => each.url === url);
    if (!entry) return undefined;
    const bytes = await this.#store?.get(entry.key).catch(() => undefined);
    if (!bytes) return undefined;
    return { bytes: bytes as Bytes, age: this.#clock.now() - entry.time };
  }

  /** Evicts the oldest entries beyond the capacity. */
  async put(url: string, bytes: Uint8Array): Promise<void> {
    let total = bytes.length;
    for (const entry of await this.#entries()) {
      if (entry.url !== url) total += entry.size;
      if (entry.url === url || total > this.#capacity) await this.#store?.delete(entry.key).catch(() => {});
    }
    const key = `${Math.round(this.#clock.now())} ${bytes.length} ${url}`;
    await this.#store?.put(key, bytes).catch(() => {});
  }

  /** Newest first. */
  async #entries() {
    const keys = (await this.#store?.list().catch(() => undefined)) ?? [];
    const entries = keys.map((key) => {
      const [time, size, url = ''] = key.split(' ');
      return { key, url, time: Number(time), size: Number(size) };
    });
    return entries.sort((a, b) => b.time - a.time);
  }
}
