// Stores pulled and imported blobs in the browser by digest, shared between nodes and visits.
// Invariants: only pulled and unreferenced blobs are evicted, oldest first; an image is named only if it is complete;
// a pulled blob that cannot be stored is still used.

import { type Disk, FullDiskError } from '../../base/env/disk.ts';
import { sameBytes } from '../../base/lib/encoding/bytes.ts';
import { type Descriptor, type ImageSource, type Manifest, verifyDigest } from './bundled-registry.ts';

export type BlobStore = Pick<Disk, 'get' | 'put' | 'delete' | 'list'>;

/** An image that was loaded from a file, built or tagged. */
export interface LoadedImage {
  /** "docker.io/library/shop:1". */
  name: string;
  descriptor: Descriptor;
}

/** What the Docker daemon refers to. An image with a name is a pulled one. */
interface DockerdReferences {
  images?: LoadedImage[];
  steps?: { layer: Descriptor }[];
}

export const dockerdKey = 'engine.json';
const namesKey = 'images.json';
const orderKey = 'order.json';

/** Nodes and the page share a store. Without this, one could evict a blob while another names its image. */
const exclusively = async <T>(work: () => Promise<T>): Promise<T> =>
  globalThis.navigator?.locks ? navigator.locks.request('drydock image blobs', work) : work();

const storageError = (cause: unknown): unknown =>
  /quota|no space/i.test(String(cause))
    ? new FullDiskError("the browser's storage is full; run docker system prune, or delete images or sandboxes")
    : cause;

export class BlobCache {
  private readonly store: BlobStore;

  constructor(store: BlobStore) {
    this.store = store;
  }

  /** Returns the cached blob, or fetches and caches it. */
  async get(digest: string, fetch: () => Promise<Uint8Array<ArrayBuffer>>): Promise<Uint8Array<ArrayBuffer>> {
    const cached = await this.store.get(digest).catch(() => undefined);
    if (cached) return cached as Uint8Array<ArrayBuffer>;
    const bytes = await fetch();
    await this.keep(digest, bytes).catch(() => {});
    return bytes;
  }

  keep(digest: string, bytes: Uint8Array): Promise<void> {
    return this.keepAll(new Map([[digest, bytes]]));
  }

  /** Stores all of the blobs and names `images`, or rejects and adds nothing. */
  keepAll(blobs: ReadonlyMap<string, Uint8Array>, images: readonly LoadedImage[] = []): Promise<void> {
    return exclusively(async () => {
      const stored = await this.digests();
      const listed = (await this.json<string[]>(orderKey)) ?? [];
      // A sandbox file's blobs are stored without being listed.
      const order = new Set([...listed, ...stored].filter((name) => name.startsWith('sha256:') && !blobs.has(name)));
      const added = [...blobs].filter(([digest]) => !stored.has(digest));
      const needed = await this.requireComplete(images, blobs);
      const withEviction = this.evictingWriter(order, needed);

      try {
        // A stored blob is written again only if it is damaged.
        for (const [digest, bytes] of blobs) {
          const old = stored.has(digest) ? await this.store.get(digest).catch(() => undefined) : undefined;
          if (!old || !sameBytes(old, bytes)) await withEviction(() => this.store.put(digest, bytes));
        }
        await withEviction(() => this.put(orderKey, [...order, ...blobs.keys()]));
        if (images.length === 0) return;
        const others = await this.loadedExcept(images.map(({ name }) => name));
        await withEviction(() => this.put(namesKey, [...others, ...images]));
      } catch (error) {
        await Promise.allSettled(added.map(([digest]) => this.store.delete(digest)));
        throw error;
      }
    });
  }

  /**
   * Returns a function that retries a failed write after evicting the oldest blob from the store and from `order`.
   * Pinned and `needed` blobs stay.
   */
  private evictingWriter(order: Set<string>, needed: string[]) {
    let pinned: Set<string> | undefined;
    return async (write: () => Promise<void>): Promise<void> => {
      while (true) {
        try {
          return await write();
        } catch (cause) {
          pinned ??= new Set([...needed, ...(await this.pinned())]);
          const oldest = [...order].find((digest) => !pinned?.has(digest));
          if (!oldest) throw storageError(cause);
          await this.store.delete(oldest);
          order.delete(oldest);
        }
      }
    };
  }

  /** Resolves with the blobs of the images. Rejects if one is neither stored nor `pending`. */
  async requireComplete(
    images: readonly LoadedImage[],
    pending: ReadonlyMap<string, Uint8Array> = new Map(),
  ): Promise<string[]> {
    const digests = await this.blobsOf(images, pending);
    const stored = await this.digests();
    if (digests.every((digest) => stored.has(digest) || pending.has(digest))) return digests;
    throw new Error("a layer of the image was removed, by a prune or because the browser's storage is full");
  }

  /** The blobs that cannot be pulled again: those of imported, built and untagged images, and of build steps. */
  private async pinned(): Promise<string[]> {
    const { images = [], steps = [] } = (await this.json<DockerdReferences>(dockerdKey)) ?? {};
    const own = [...(await this.loadedExcept([])), ...images.filter(({ name }) => !name)];
    return [...(await this.blobsOf(own)), ...steps.map(({ layer }) => layer.digest)];
  }

  /** Imported, built and tagged images; none if storage is unavailable. */
  loaded(): Promise<LoadedImage[]> {
    return this.loadedExcept([]).catch(() => []);
  }

  /** Unlike `loaded`, rejects if storage is unavailable. */
  async loadedExcept(names: readonly string[]): Promise<LoadedImage[]> {
    const images = (await this.json<LoadedImage[]>(namesKey)) ?? [];
    return images.filter(({ name }) => !names.includes(name));
  }

  /** Rejects if an image is incomplete. */
  addLoaded(images: readonly LoadedImage[]): Promise<void> {
    return this.keepAll(new Map(), images);
  }

  removeLoaded(names: readonly string[]): Promise<void> {
    return exclusively(async () => this.put(namesKey, await this.loadedExcept(names)));
  }

  async digests(): Promise<Set<string>> {
    return new Set(await this.store.list());
  }

  async delete(digests: readonly string[]): Promise<void> {
    for (const digest of digests) await this.store.delete(digest);
    const order = (await this.json<string[]>(orderKey)) ?? [];
    const remaining = order.filter((digest) => !digests.includes(digest));
    await this.put(orderKey, remaining);
  }

  /** An ImageSource backed by this cache. */
  source(): ImageSource {
    const blob = async (digest: string) => {
      const bytes = await this.store.get(digest);
      if (!bytes) throw new Error(`${digest} is no longer cached: load the image again`);
      return verifyDigest(bytes as Uint8Array<ArrayBuffer>, digest);
    };
    const json = async (digest: string) => JSON.parse(new TextDecoder().decode(await blob(digest)));
    return { blob, manifest: json, config: json };
  }

  /** The digests of the images' blobs. If a manifest is missing or damaged, only its own digest is known. */
  async blobsOf(images: readonly LoadedImage[], pending?: ReadonlyMap<string, Uint8Array>): Promise<string[]> {
    const digests = images.map(async ({ descriptor: { digest } }) => {
      const bytes = pending?.get(digest) ?? (await this.store.get(digest));
      try {
        const { config, layers }: Manifest = JSON.parse(new TextDecoder().decode(bytes));
        return [digest, config.digest, ...layers.map((layer) => layer.digest)];
      } catch {
        return [digest];
      }
    });
    return (await Promise.all(digests)).flat();
  }

  async json<T>(key: string): Promise<T | undefined> {
    const bytes = await this.store.get(key);
    return bytes && (JSON.parse(new TextDecoder().decode(bytes)) as T);
  }

  put(key: string, value: unknown): Promise<void> {
    return this.store.put(key, new TextEncoder().encode(JSON.stringify(value)));
  }
}

/** A cache for several clusters. A blob that this cluster has in its `own` store is taken from there, not fetched. */
export function sharedBlobCache(shared: BlobStore, own: BlobStore | undefined): Pick<BlobCache, 'get'> {
  const cache = new BlobCache(shared);
  return {
    get: (digest, fetch) =>
      cache.get(digest, async () => {
        const stored = await own?.get(digest).catch(() => undefined);
        return (stored as Uint8Array<ArrayBuffer> | undefined) ?? fetch();
      }),
  };
}
