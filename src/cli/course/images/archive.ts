// Reads a course's image from the output of `docker save`, or from an OCI archive.

import { familiarName, repositoryOf } from '../../../nodes/dockerd/api.ts';
import { verifyImage } from '../../../nodes/dockerd/archive.ts';
import type { Bytes } from '../../../nodes/image-store/file-tree.ts';
import { readImageArchive } from '../../../nodes/image-store/image-archive.ts';
import { maxLayers } from '../../../nodes/image-store/oci-image.ts';
import { type ImageContent, readImage } from './cache.ts';

/** The image with this full name, or else the archive's only image. */
export async function importArchive(archive: Bytes, name: string): Promise<ImageContent> {
  const { images, blobs } = await readImageArchive(archive, repositoryOf(name), verifyImage);
  const named = images.filter((image) => image.name === name);
  const candidates = named.length > 0 ? named : images;
  const [digest, ...others] = new Set(candidates.map((image) => image.descriptor.digest));
  if (!digest || others.length > 0) {
    const names = images.map((image) => familiarName(image.name)).join(', ');
    throw new Error(`the archive has several images (${names}): use one of their names, or save only one`);
  }
  const image = await readImage(digest, async (each) => blobs.get(each) as Bytes);
  if (image.layers.length > maxLayers)
    throw new Error(`it has ${image.layers.length} layers, and the limit is ${maxLayers}`);
  return image;
}
