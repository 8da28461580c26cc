// The binary data of a sandbox file: disks (volumes, snapshots, node directories) and imported images, read from this
// browser's storage and written back to it.

import { chunkSize } from '../../../base/env/block-store.ts';
import type { DiskCopy } from '../../../base/env/disk-copy.ts';
import { exportDisks, openIndexedDbBlocks } from '../../../base/env/worker/indexeddb-blocks.ts';
import { openIndexedDbDisk, readIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { BlobCache, type LoadedImage } from '../../../nodes/image-store/blob-cache.ts';
import { verifyDigest } from '../../../nodes/image-store/bundled-registry.ts';
import type { TransferOptions } from '../../cluster.ts';
import { readSandboxData, sizeOfData } from '../../sandbox/sandbox-file.ts';
import type { DataIndex } from '../../sandbox/sandbox-recipe.ts';
import { imageDiskOf, volumesOf } from '../names.ts';

export interface ExportedData {
  index: DataIndex;
  /** In the order of the index. Blobs, because browsers move those to disk when memory is short. */
  bytes: Blob;
}

const writeSize = 64 * chunkSize;

const imageStore = (id: string) => new BlobCache(openIndexedDbDisk(imageDiskOf(id)));

/** Reading a blob that the browser has lost rejects, so that a lost list of images is not taken for an empty one. */
async function readImageStore(id: string): Promise<BlobCache> {
  const disk = await readIndexedDbDisk(imageDiskOf(id));
  const get = async (name: string) => {
    const bytes = await disk.get(name);
    if (!bytes && (await disk.list()).includes(name)) throw new Error(`the browser has lost ${name}`);
    return bytes;
  };
  return new BlobCache({ ...disk, get });
}

const noImages: ExportedData = { index: { blobs: [], images: [] }, bytes: new Blob() };

export function dataOf(disks: readonly DiskCopy[], images = noImages): ExportedData {
  return {
    index: { disks: disks.map(({ name, extents }) => ({ name, extents })), ...images.index },
    bytes: new Blob([...disks.map(({ bytes }) => bytes), images.bytes]),
  };
}

/** The disks whose databases begin with `volumes`. */
export const exportVolumes = async (volumes: string): Promise<ExportedData> => dataOf(await exportDisks(volumes));

/** A sandbox's disks and imported images. */
export async function exportData(id: string, volumes: string, options: TransferOptions): Promise<ExportedData> {
  const disks = await exportDisks(volumes);
  return dataOf(disks, await exportImages(id, await listImages(id, options), options));
}

/** Copies the imported images of another sandbox, except those whose names are taken. */
export async function inheritImages(from: string, id: string): Promise<void> {
  const taken = new Set((await imageStore(id).loaded()).map(({ name }) => name));
  const wanted = (await listImages(from)).filter(({ name }) => !taken.has(name));
  await copyData(await exportImages(from, wanted, {}), id, {});
}

/** The bytes that `inheritImages` adds to a sandbox that has the images of `own`. */
export async function sizeOfInherited(from: string, own: DataIndex | undefined): Promise<number> {
  const store = await readImageStore(from);
  const source = store.source();
  const sizes = new Map<string, number>();
  for (const { name, descriptor } of await store.loaded()) {
    if (own?.images.some((image) => image.name === name)) continue;
    const manifest = await source.manifest(descriptor.digest).catch(() => undefined); // a damaged image is not copied
    if (manifest)
      for (const { digest, size } of [descriptor, manifest.config, ...manifest.layers]) sizes.set(digest, size);
  }
  for (const { digest } of own?.blobs ?? []) sizes.delete(digest);
  return [...sizes.values()].reduce((sum, size) => sum + size, 0);
}

/** The built and imported images that have a name. */
export async function listImages(id: string, { onWarning }: TransferOptions = {}): Promise<LoadedImage[]> {
  return (await readImageStore(id)).loadedExcept([]).catch((error) => {
    onWarning?.(`No images are in the file: ${messageOf(error)}.`);
    return [];
  });
}

export async function exportImages(
  id: string,
  wanted: readonly LoadedImage[],
  { onWarning }: TransferOptions,
): Promise<ExportedData> {
  const source = (await readImageStore(id)).source();
  const images: LoadedImage[] = [];
  const blobs = new Map<string, Blob>();
  for (const image of wanted) {
    try {
      const { config, layers } = await source.manifest(image.descriptor.digest);
      for (const { digest } of [image.descriptor, config, ...layers])
        if (!blobs.has(digest)) blobs.set(digest, new Blob([await source.blob(digest)]));
      images.push(image);
    } catch (error) {
      onWarning?.(`The image ${image.name} is not in the file: ${messageOf(error)}.`);
    }
  }
  return {
    index: { images, blobs: [...blobs].map(([digest, { size }]) => ({ digest, size })) },
    bytes: new Blob([...blobs.values()]),
  };
}

/** Writes a file's disks and images to a new sandbox. Rejects if the file is damaged anywhere. */
export const importData = (file: Blob, index: DataIndex, id: string, options: TransferOptions): Promise<void> =>
  readSandboxData(file, (take) => writeData(take, index, id, options));

/** Writes exported disks and images to a new sandbox. */
export function copyData({ index, bytes }: ExportedData, id: string, options: TransferOptions): Promise<void> {
  let end = 0;
  const take = async (size: number) => {
    end += size;
    return new Uint8Array(await bytes.slice(end - size, end).arrayBuffer());
  };
  return writeData(take, index, id, options);
}

async function writeData(
  take: (size: number) => Promise<Uint8Array<ArrayBuffer>>,
  index: DataIndex,
  id: string,
  { onProgress, signal }: TransferOptions,
): Promise<void> {
  const total = sizeOfData(index);
  let done = 0;
  const advance = (bytes: number) => {
    signal?.throwIfAborted();
    done += bytes;
    onProgress?.(done, total);
  };
  for (const { name, extents } of index.disks ?? []) {
    const disk = await openIndexedDbBlocks(volumesOf(id)).open(name);
    try {
      for (const [offset, length] of extents)
        for (let at = 0; at < length; at += writeSize) {
          const size = Math.min(writeSize, length - at);
          await disk.write(offset + at, await take(size));
          advance(size);
        }
    } finally {
      await disk.close();
    }
  }
  // This bypasses the cache, whose eviction could make room for one of these blobs by deleting another.
  const blobs = openIndexedDbDisk(imageDiskOf(id));
  for (const { digest, size } of index.blobs) {
    await blobs.put(digest, await verifyDigest(await take(size), digest));
    advance(size);
  }
  if (index.images.length > 0) await imageStore(id).addLoaded(index.images);
}
