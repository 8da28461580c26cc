// Writes image archives for `docker save`, and verifies them for `docker load`.

import { type Descriptor, digestOf, type ImageSource } from '../image-store/bundled-registry.ts';
import { maxImageSize, unpackBytes } from '../image-store/decompress.ts';
import { type Bytes, directoryEntry, fileEntry, packEntries, readEntries } from '../image-store/file-tree.ts';
import { mediaTypes } from '../image-store/image-archive.ts';
import { collect, streamOf } from '../lib/encoding/bytes.ts';
import { type ArchiveFormat, familiarName } from './api.ts';
import { encodeJson, manifestOf } from './images.ts';

interface SavedImage {
  config: Bytes;
  layers: Descriptor[];
  names: string[];
}

const pathOf = ({ digest }: Descriptor) => `blobs/${digest.replace(':', '/')}`;

/** Layers are gzipped, because older tools cannot read the zstd of the bundled images. */
export async function saveArchive(source: ImageSource, images: SavedImage[], format: ArchiveFormat): Promise<Bytes> {
  const files = new Map<string, Bytes>();
  const remainingBytes = () => [...files.values()].reduce((left, { length }) => left - length, maxImageSize);
  const add = async (bytes: Bytes, mediaType: string): Promise<Descriptor> => {
    const descriptor = { mediaType, digest: await digestOf(bytes), size: bytes.length };
    files.set(pathOf(descriptor), bytes);
    return descriptor;
  };

  const manifests: Descriptor[] = [];
  const dockerManifests: object[] = [];
  for (const { names, ...image } of images) {
    const config = await add(image.config, mediaTypes.config);
    const layers: Descriptor[] = [];
    for (const { digest } of image.layers) {
      const tar = await unpackBytes(await source.blob(digest), remainingBytes());
      const gzip = await collect(streamOf(tar).pipeThrough(new CompressionStream('gzip')));
      layers.push(await add(gzip, `${mediaTypes.layer}+gzip`));
    }
    const manifest = await add(manifestOf(config, layers), mediaTypes.manifest);

    for (const name of names) {
      const reference = format === 'oci-archive' ? name : name.slice(name.lastIndexOf(':') + 1);
      manifests.push({
        ...manifest,
        annotations: { 'io.containerd.image.name': name, 'org.opencontainers.image.ref.name': reference },
      });
    }
    if (names.length === 0) manifests.push(manifest);
    dockerManifests.push({ Config: pathOf(config), RepoTags: names.map(familiarName), Layers: layers.map(pathOf) });
  }
  files.set(
    'index.json',
    encodeJson({ schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests }),
  );
  if (format === 'docker-archive') files.set('manifest.json', encodeJson(dockerManifests));
  files.set('oci-layout', encodeJson({ imageLayoutVersion: '1.0.0' }));
  return packEntries([
    directoryEntry('blobs'),
    directoryEntry('blobs/sha256'),
    ...[...files].map(([name, bytes]) => fileEntry(name, bytes)),
  ]);
}

/** Rejects unless the layers are safe, fit the size limit and are those that the configuration names. */
export async function verifyImage(config: { rootfs?: { diff_ids?: string[] } }, layers: Bytes[]): Promise<void> {
  const expected = config.rootfs?.diff_ids;
  if (expected?.length !== layers.length) {
    throw new Error(
      `invalid manifest, layers length mismatch: expected ${expected?.length ?? 0}, got ${layers.length}`,
    );
  }
  let remainingBytes = maxImageSize;
  for (const [index, layer] of layers.entries()) {
    const archive = await unpackBytes(layer, remainingBytes);
    remainingBytes -= archive.length;
    const found = await digestOf(archive);
    if (found !== expected[index]) {
      throw new Error(`invalid diffID for layer ${index}: expected "${expected[index]}", got "${found}"`);
    }
    await readEntries(archive);
  }
}
