// Finds the files of the site that a node downloads to run some images.

import { imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import type { BundledRegistry, Descriptor } from './bundled-registry.ts';
import { chooseImage, namesOf } from './catalogue.ts';

/** "nginx" of "docker.io/library/nginx:1.26". */
const shortName = (image: string) => image.slice(image.lastIndexOf('/') + 1).split(/[:@]/)[0];

/** The entry of the site's index that a name resolves to, if any. */
export function entryOf(entries: readonly Descriptor[], image: string): Descriptor | undefined {
  const reference = parseImageReference(image);
  if ('error' in reference) return undefined;
  return chooseImage(entries, { ...reference, repository: imageRepository(reference) })?.descriptor;
}

/**
 * The manifests, configs and layers of those images that the site has, and of the `preloaded` manifests. The layers of
 * the latter are part of the node image, so they are left out, unless one of `images` needs them `asFiles`.
 */
export async function blobsOfImages(
  registry: BundledRegistry,
  images: readonly string[],
  { preloaded, asFiles }: { preloaded: readonly string[]; asFiles: boolean },
): Promise<Descriptor[]> {
  const entries = await registry.manifests();
  const read = async (entry: Descriptor) => ({ entry, ...(await registry.manifest(entry.digest)) });
  // Resolving a name is slow, and most of them are not images.
  const known = new Set(entries.flatMap(namesOf).map(shortName));
  const likely = images.filter((image) => known.has(shortName(image)));
  const chosen = await Promise.all(likely.flatMap((image) => entryOf(entries, image) ?? []).map(read));
  const present = await Promise.all(entries.filter(({ digest }) => preloaded.includes(digest)).map(read));

  const presentLayers = new Set(present.flatMap(({ layers }) => layers).map(({ digest }) => digest));
  const layers = chosen.flatMap((image) => image.layers).filter(({ digest }) => asFiles || !presentLayers.has(digest));
  return [...[...chosen, ...present].flatMap(({ entry, config }) => [entry, config]), ...layers];
}
