// Tells the page's scheduler where Linux nodes would get an image, from the sources that they search.

import { fetchFrom } from '../../base/env/download.ts';
import { openIndexedDbDisk } from '../../base/env/worker/indexeddb-disk.ts';
import { mappedImage } from '../../kubernetes/cri/image-map.ts';
import { formatImageReference, imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import type { FindImageOrigin } from '../../kubernetes/scheduler/scheduling/image-placement.ts';
import { BlobCache } from '../../nodes/image-store/blob-cache.ts';
import { BundledRegistry } from '../../nodes/image-store/bundled-registry.ts';
import { chooseImage } from '../../nodes/image-store/catalogue.ts';
import { ImageLocator } from '../../nodes/image-store/image-locator.ts';
import type { ClusterConfig } from '../config/config.ts';
import { imageDiskOf } from '../storage/names.ts';

/** `assets` is the URL of the folder that holds images/. */
export function imageOrigins(config: ClusterConfig, assets: string): FindImageOrigin {
  const registry = new BundledRegistry(fetchFrom(assets));
  const blobCache = new BlobCache(openIndexedDbDisk(imageDiskOf(config.name)));
  const locator = new ImageLocator(registry, { blobCache });
  return async (image) => {
    const substitute = mappedImage(config.imageMap, image);
    const reference = parseImageReference(substitute ?? image);
    if ('error' in reference) return { inTab: false, native: false };
    const wanted = { ...reference, repository: imageRepository(reference), name: formatImageReference(reference) };
    const imported = await locator.imported(wanted).catch(() => undefined);
    if (imported)
      return { inTab: true, native: (await locator.platformUse({ ...imported, name: wanted.name })) === 'native' };
    const bundled = await registry.manifests().catch(() => []);
    return { inTab: false, native: chooseImage(bundled, wanted) !== undefined };
  };
}
