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

/** Resolves with the image names, and whether any of them needs emulation. Rejects if the file is not an image, is too large, or is for another platform. */
export async function loadImage(file: File): Promise<{ names: string[]; amd64: boolean }> {
  const { loadImageArchive, checkArchiveSize } = await import('../../cri/v86/images/image-archive.ts');
  checkArchiveSize(file.size);
  const name = file.name
    .replace(/\.(?:tar|tgz|tar\.(?:gz|zst))$/, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  const kept = new BlobCache(openIndexedDbDisk(imageDisk));
  const bytes = new Uint8Array(await file.arrayBuffer());
  const names = await loadImageArchive(bytes, name.replace(/^-|-$/g, '') || 'image', kept);
  const source = kept.source();
  const configs = (await kept.loaded())
    .filter((image) => names.includes(image.name))
    .map(async ({ descriptor }) => source.config((await source.manifest(descriptor.digest)).config.digest));
  return { names, amd64: (await Promise.all(configs)).some(({ architecture }) => architecture === 'amd64') };
}
