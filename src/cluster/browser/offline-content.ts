// Saves what lessons download on first use: images in the nodes' layer cache, and the interpreter for programs in the
// service worker's cache. What is saved is always read from those caches, which the browser may empty at any time.

import { FullDiskError } from '../../base/env/disk.ts';
import { download, downloadCurrentJson, fetchFrom } from '../../base/env/download.ts';
import { openIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { BlobCache } from '../../nodes/image-store/blob-cache.ts';
import { BundledRegistry, type Descriptor } from '../../nodes/image-store/bundled-registry.ts';
import { blobsOfImages } from '../../nodes/image-store/image-blobs.ts';
import { downloadManifest } from '../../nodes/machine/image.ts';
import type { TransferOptions } from '../cluster.ts';
import { layerDisk } from '../storage/names.ts';
import { sitePrefix } from './site.ts';

export interface OfflineNeeds {
  /** Names that the site does not have are ignored. */
  images: string[];
  /** Unlike a pod, the Docker daemon also needs the layers that are part of the node image. */
  usesDocker: boolean;
  runsPrograms: boolean;
}

/** `name` is a blob's digest, or the path of one of the page's files. `size` is that of the download, in bytes. */
export interface OfflineFile {
  kind: 'blob' | 'page';
  name: string;
  size: number;
}

export const totalSize = (files: readonly OfflineFile[]): number => files.reduce((sum, { size }) => sum + size, 0);

export const withoutDuplicates = (files: readonly OfflineFile[]): OfflineFile[] => [
  ...new Map(files.map((file) => [file.name, file])).values(),
];

/** In the layer cache, because the choice applies to all who share that cache. */
const chosenKey = 'offline-paths.json';

export class OfflineContent {
  readonly #base: string;
  readonly #blobs: BlobCache;
  readonly #registry: BundledRegistry;
  /** Stores nothing itself, because a pull's cache hides its errors. */
  readonly #downloader: BundledRegistry;
  /** The images in the node image. Undefined if there are only hollow nodes, which pull nothing. */
  readonly #preloaded: string[] | undefined;
  #programFiles: Promise<Record<string, number>> | undefined;

  static async open(base: string, wantsLinux: boolean): Promise<OfflineContent> {
    const manifest = wantsLinux ? await downloadManifest(fetchFrom(base)) : undefined;
    return new OfflineContent(base, manifest?.preloaded);
  }

  private constructor(base: string, preloaded: string[] | undefined) {
    this.#base = base;
    this.#preloaded = preloaded;
    this.#blobs = new BlobCache(openIndexedDbDisk(sitePrefix + layerDisk));
    this.#registry = new BundledRegistry(fetchFrom(base), this.#blobs);
    this.#downloader = new BundledRegistry(fetchFrom(base));
  }

  /** The images that the site has, and those that `npm start` has yet to build. Undefined with only hollow nodes. */
  async index(): Promise<{ built: Descriptor[]; pending: Descriptor[] } | undefined> {
    return this.#preloaded && { pending: await this.#registry.pending(), built: await this.#registry.manifests() };
  }

  /** Downloads the images' manifests, unless they are saved. */
  async filesFor({ images, usesDocker, runsPrograms }: OfflineNeeds): Promise<OfflineFile[]> {
    const preloaded = this.#preloaded;
    const blobs = preloaded ? await blobsOfImages(this.#registry, images, { preloaded, asFiles: usesDocker }) : [];
    // scripts/lib/offline.mjs writes this file.
    if (runsPrograms) this.#programFiles ??= downloadCurrentJson('program-files.json', fetchFrom(this.#base));
    const pageFiles = runsPrograms ? Object.entries((await this.#programFiles) ?? {}) : [];
    return withoutDuplicates([
      ...blobs.map(({ digest, size }): OfflineFile => ({ kind: 'blob', name: digest, size })),
      ...pageFiles.map(([name, size]): OfflineFile => ({ kind: 'page', name, size })),
    ]);
  }

  async missing(files: readonly OfflineFile[]): Promise<OfflineFile[]> {
    const digests = await this.#blobs.digests();
    const saved = await Promise.all(
      files.map(({ kind, name }) => (kind === 'blob' ? digests.has(name) : caches.match(this.#urlOf(name)))),
    );
    return files.filter((_, index) => !saved[index]);
  }

  /** After an interruption, the next call continues. If storage is full, it removes what it has added. */
  async save(files: readonly OfflineFile[], { signal, onProgress }: TransferOptions = {}): Promise<void> {
    const missing = await this.missing(files);
    const total = totalSize(missing);
    let done = 0;
    try {
      for (const file of missing) {
        const onBytes = (sum: number) => {
          signal?.throwIfAborted();
          onProgress?.(done + Math.min(sum, file.size), total);
        };
        onBytes(0);
        if (file.kind === 'page') await this.#savePageFile(file.name);
        else
          await this.#blobs.keep(
            file.name,
            await this.#downloader.layer({ digest: file.name, size: file.size }, onBytes),
          );
        done += file.size;
      }
      // The cache makes room by evicting its oldest blobs, which may be among these.
      if ((await this.missing(files)).length > 0) throw new FullDiskError("the browser's storage is full");
    } catch (error) {
      // The cluster's disks need the space.
      if (error instanceof FullDiskError) await this.remove(missing);
      throw error;
    }
  }

  /** The page's files stay until its next release. */
  remove(files: readonly OfflineFile[]): Promise<void> {
    return this.#blobs.delete(files.filter(({ kind }) => kind === 'blob').map(({ name }) => name));
  }

  /** The names of the selections of lessons that the user has chosen to keep saved. */
  async chosen<Name extends string>(): Promise<Name[]> {
    return (await this.#blobs.json<Name[]>(chosenKey)) ?? [];
  }

  async choose(name: string, isChosen: boolean): Promise<void> {
    const others = (await this.chosen()).filter((each) => each !== name);
    await this.#blobs.put(chosenKey, isChosen ? [...others, name] : others);
  }

  /** Whether the page itself, and the node image if it is used, are saved. */
  async isSiteSaved(): Promise<boolean> {
    const registration = await navigator.serviceWorker?.getRegistration(this.#base);
    if (registration?.scope !== this.#base || !registration.active) return false;
    return !this.#preloaded || (await caches.match(this.#urlOf('images/index.json'))) !== undefined;
  }

  /** Into the cache of the newest release (workers/service-worker.ts), which deletes it with that release. */
  async #savePageFile(path: string): Promise<void> {
    const cacheName = (await caches.keys()).findLast((name) => name.startsWith(`drydock page ${this.#base} `));
    if (!cacheName) throw new Error('the page itself is not saved yet');
    const cache = await caches.open(cacheName);
    const url = this.#urlOf(path);
    await download(async (get) => cache.put(url, await get(url)));
  }

  #urlOf(path: string): string {
    return new URL(path, this.#base).href;
  }
}
