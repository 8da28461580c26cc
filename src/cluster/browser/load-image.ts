// Imports image archives into browser storage, which nodes check before any registry.

import type { FetchFile } from '../../base/env/download.ts';
import { openIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { emulationName } from '../../kubernetes/api/emulation.ts';
import { dockerHubPrefix } from '../../kubernetes/cri/image-reference.ts';
import { BlobCache } from '../../nodes/image-store/blob-cache.ts';
import { BundledRegistry } from '../../nodes/image-store/bundled-registry.ts';
import { platformUse, supersededNotice } from '../../nodes/image-store/platform.ts';
import { imageDiskOf } from '../storage/names.ts';
import { currentSandbox } from '../storage/sandboxes/list.ts';

const archiveExtension = /\.(?:tar|tgz|tar\.(?:gz|zst))$/;
const outerHyphens = /^-|-$/g;

const imageDisk = () => imageDiskOf(currentSandbox.id);

/** Names of the images that were loaded: "docker.io/library/shop:1". */
export async function loadedImages(): Promise<string[]> {
  return (await new BlobCache(openIndexedDbDisk(imageDisk())).loaded()).map(({ name }) => name);
}

/**
 * Resolves with a notice that tells how to use the images. Rejects if the file is not an image, is too large, or is for
 * another platform.
 */
export async function loadImage(
  file: File,
  openDisk = openIndexedDbDisk,
  fetchAsset: FetchFile = (path, init) => fetch(path, init),
): Promise<string> {
  const { loadImageArchive, checkArchiveSize } = await import('../../nodes/image-store/image-archive.ts');
  checkArchiveSize(file.size);
  const name = file.name
    .replace(archiveExtension, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  const cache = new BlobCache(openDisk(imageDisk()));
  const bytes = new Uint8Array(await file.arrayBuffer());
  const names = await loadImageArchive(bytes, name.replace(outerHyphens, '') || 'image', cache);
  const bundled = new BundledRegistry(fetchAsset);
  const usable: string[] = [];
  const superseded: string[] = [];
  let isAmd64 = false;
  for (const image of (await cache.loaded()).filter((each) => names.includes(each.name))) {
    const use = await platformUse(image, cache.source(), bundled);
    const shortName = image.name.replace(dockerHubPrefix, '');
    if (use === 'superseded') superseded.push(shortName);
    else usable.push(shortName);
    isAmd64 ||= use !== 'native';
  }
  const lines = superseded.map(supersededNotice);
  if (usable.length > 0) lines.unshift(`Use it with image: ${usable.join(', ')}`);
  const platform = isAmd64
    ? ` It is built for amd64, so it runs under emulation while the add-on ${emulationName} is enabled.`
    : '';
  return `Imported the image for all nodes.${platform} ${lines.join('. ')}`;
}
