// Writes image archives, as `docker save` does.

import { gzip } from '../../base/lib/encoding/bytes.ts';
import { dockerHubPrefix } from '../../kubernetes/cri/image-reference.ts';
import { type Descriptor, digestOf, type ImageSource } from './bundled-registry.ts';
import { maxImageSize, unpackBytes } from './decompress.ts';
import { type Bytes, directoryEntry, fileEntry, packEntries } from './file-tree.ts';
import { encodeJson, manifestOf, mediaTypes } from './image-archive.ts';

/** `docker-archive` is an OCI layout plus manifest.json, as Docker writes since version 25. */
export type ArchiveFormat = 'docker-archive' | 'oci-archive';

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
      layers.push(await add(await gzip(tar), `${mediaTypes.layer}+gzip`));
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
    const RepoTags = names.map((name) => name.replace(dockerHubPrefix, ''));
    dockerManifests.push({ Config: pathOf(config), RepoTags, Layers: layers.map(pathOf) });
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
