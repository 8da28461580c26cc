// Imports image archives into browser storage, which nodes check before any registry.

import { BlobCache } from '../../cri/v86/images/blob-cache.ts';
import { openIndexedDbDisk } from '../../env/worker/indexeddb-disk.ts';
import { currentSandbox } from '../sandboxes/list.ts';
import { imageDiskOf } from '../sandboxes/names.ts';

const imageDisk = imageDiskOf(currentSandbox.id);

/** Names of the images that were loaded: "docker.io/library/shop:1". */
export async function loadedImages(): Promise<string[]> {
  return (await new BlobCache(openIndexedDbDisk(imageDisk)).loaded()).map(({ name }) => name);
}

/** Resolves with the image names. Rejects if the file is not an image, is too large, or is for another platform. */
export async function loadImage(file: File): Promise<string[]> {
  const { loadImageArchive, checkArchiveSize } = await import('../../cri/v86/images/image-archive.ts');
  checkArchiveSize(file.size);
  const name = file.name
    .replace(/\.(?:tar|tgz|tar\.(?:gz|zst))$/, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  const kept = new BlobCache(openIndexedDbDisk(imageDisk));
  return loadImageArchive(new Uint8Array(await file.arrayBuffer()), name.replace(/^-|-$/g, '') || 'image', kept);
}
