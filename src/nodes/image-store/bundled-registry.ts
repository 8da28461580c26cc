// Reads the bundled images from the OCI index that is served with the page.
// Invariants: content is verified against its digest; manifests and configs are fetched once; fetched content is cached
// for offline use.

import { download, downloadCurrentJson, type FetchFile } from '../../base/env/download.ts';
import { DownloadError, isUnreachable } from '../../base/env/file-response.ts';
import { bodyOf, concat, hexOf } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { browserOffline } from '../../kubernetes/api/node-messages.ts';
import type { BlobCache } from './blob-cache.ts';
import { blobFolder, blobParts } from './blob-parts.ts';

export interface Descriptor {
  mediaType: string;
  digest: string;
  size: number;
  annotations?: Record<string, string>;
}

export interface Manifest {
  config: Descriptor;
  layers: Descriptor[];
}

export interface ImageConfig {
  User?: string;
  Env?: string[];
  Entrypoint?: string[];
  Cmd?: string[];
  WorkingDir?: string;
  Labels?: Record<string, string>;
  StopSignal?: string;
  Volumes?: Record<string, object>;
}

export interface ImageDocument {
  created?: string;
  architecture?: string;
  os?: string;
  config?: ImageConfig;
  rootfs: { diff_ids: string[] };
}

/** Receives the number of bytes downloaded so far. Throwing cancels the download. */
export type OnBytes = (sum: number) => void;

/** Where an image's parts come from, by digest. Each is checked against it. */
export interface ImageSource {
  manifest(digest: string): Promise<Manifest>;
  config(digest: string): Promise<ImageDocument>;
  blob(digest: string, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>>;
}

interface ImageIndex {
  manifests: Descriptor[];
  annotations?: Record<string, string>;
}

const notSaved = `the image is not saved for offline use, and ${browserOffline}`;

export class BundledRegistry implements ImageSource {
  private readonly fetchAsset: FetchFile;
  private readonly blobCache: Pick<BlobCache, 'get'> | undefined;
  private index: Promise<ImageIndex> | undefined;
  private readonly documents = new Map<string, Promise<unknown>>();
  /** From the manifests read so far. A layer's size determines its parts. */
  private readonly layerSizes = new Map<string, number>();

  constructor(fetchAsset: FetchFile, blobCache?: Pick<BlobCache, 'get'>) {
    this.fetchAsset = fetchAsset;
    this.blobCache = blobCache;
  }

  /** All bundled images. Rejects if the index cannot be fetched; the next call retries. */
  async manifests(): Promise<Descriptor[]> {
    return (await this.loadIndex()).manifests;
  }

  /** Popular images that are unavailable on these nodes, each with the reason and alternatives. */
  async absent(): Promise<Record<string, string>> {
    return JSON.parse((await this.loadIndex()).annotations?.['dev.drydock.absent'] ?? '{}');
  }

  /** Images that are not built yet. While there are any, each call refreshes the index. */
  async pending(): Promise<Descriptor[]> {
    const read = async (): Promise<Descriptor[]> =>
      JSON.parse((await this.loadIndex()).annotations?.['dev.drydock.pending'] ?? '[]');
    if ((await read()).length > 0) {
      // Offline, the last index stays in use.
      const fresh = await this.fetchIndex().catch(() => undefined);
      if (fresh) this.index = Promise.resolve(fresh);
    }
    return read();
  }

  private loadIndex(): Promise<ImageIndex> {
    this.index ??= this.fetchIndex();
    this.index.catch(() => {
      this.index = undefined;
    });
    return this.index;
  }

  async manifest(digest: string): Promise<Manifest> {
    const manifest = await this.document<Manifest>(digest);
    for (const layer of manifest.layers) this.layerSizes.set(layer.digest, layer.size);
    return manifest;
  }

  config(digest: string): Promise<ImageDocument> {
    return this.document<ImageDocument>(digest);
  }

  /** Prefetches the manifests and configs of these images. Never rejects. */
  async prefetch(digests: readonly string[]): Promise<void> {
    const ahead = digests.map(async (digest) => this.config((await this.manifest(digest)).config.digest));
    await Promise.allSettled([this.manifests(), ...ahead]);
  }

  /** The bytes of a digest, checked. Rejects as containerd does. */
  blob(digest: string, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
    const fetch = () => this.fetchBlob(digest, onBytes);
    return this.blobCache ? this.blobCache.get(digest, fetch) : fetch();
  }

  /** Like `blob`, for a layer whose manifest this registry has not read. */
  layer({ digest, size }: Pick<Descriptor, 'digest' | 'size'>, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
    this.layerSizes.set(digest, size);
    return this.blob(digest, onBytes);
  }

  private fetchBlob(digest: string, onBytes?: OnBytes): Promise<Uint8Array<ArrayBuffer>> {
    const read = async (get: FetchFile) => {
      const parts: Uint8Array<ArrayBuffer>[] = [];
      const size = this.layerSizes.get(digest) ?? 0;
      for (const { name, start } of blobParts({ digest, size })) {
        const response = await get(`${blobFolder}/${name}`);
        parts.push(await bodyOf(response, (sum) => onBytes?.(start + sum)));
      }
      return verifyDigest(concat(parts), digest);
    };
    return download(read, { fetchFile: this.fetchAsset }).catch((error) => {
      if (!(error instanceof DownloadError)) throw error;
      if (isUnreachable(error)) throw new Error(`failed to copy: ${notSaved}`, { cause: error });
      const { response, message } = error;
      const cause = response && !response.ok ? `unexpected status code ${response.status}` : message;
      throw new Error(`failed to copy: ${cause} for ${digest}`, { cause: error });
    });
  }

  private fetchIndex(): Promise<ImageIndex> {
    return downloadCurrentJson<ImageIndex>('images/index.json', this.fetchAsset).catch((cause) => {
      throw new Error(`images/index.json: ${isUnreachable(cause) ? browserOffline : messageOf(cause)}`, { cause });
    });
  }

  private document<T>(digest: string): Promise<T> {
    let document = this.documents.get(digest) as Promise<T> | undefined;
    if (!document) {
      document = this.blob(digest).then((bytes) => JSON.parse(new TextDecoder().decode(bytes)) as T);
      this.documents.set(digest, document);
      document.catch(() => this.documents.delete(digest)); // a later pull tries again
    }
    return document;
  }
}

export class DigestMismatchError extends Error {}

/** Returns the bytes if they match the digest, or rejects with containerd's error. */
export async function verifyDigest(bytes: Uint8Array<ArrayBuffer>, digest: string): Promise<Uint8Array<ArrayBuffer>> {
  const found = await digestOf(bytes);
  if (found !== digest) {
    throw new DigestMismatchError(`failed commit on ref: unexpected digest ${found}, expected ${digest}`);
  }
  return bytes;
}

/** "sha256:..." of some bytes. */
export async function digestOf(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
  return `sha256:${hexOf(hash)}`;
}
