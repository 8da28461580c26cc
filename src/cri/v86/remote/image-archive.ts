// Images in a file: what `docker save` and `podman save` write, and OCI layouts in a tar.

import { unpackTar } from 'modern-tar';
import { messageOf } from '../../../env/errors.ts';
import { formatImageReference, parseImageReference } from '../../image-reference.ts';
import { largestImage, TooLargeError, unpackBytes } from '../layer-bytes.ts';
import { type Descriptor, digestOf, type ImageDocument, inMegabytes, type Manifest } from '../registry.ts';
import type { KeptBlobs, LoadedImage } from './kept-blobs.ts';

type Bytes = Uint8Array<ArrayBuffer>;

interface DockerEntry {
  Config: string;
  RepoTags?: string[] | null;
  Layers: string[];
}

const manifestType = 'application/vnd.oci.image.manifest.v1+json';
const encode = (value: unknown): Bytes => new TextEncoder().encode(JSON.stringify(value));

/** Throws TooLargeError for a file that is better not read at all. */
export function checkArchiveSize(bytes: number): void {
  if (bytes > largestImage) throw new TooLargeError(`it has ${inMegabytes(bytes)}`);
}

/**
 * Keeps the images of an archive (packed or not); resolves with their names. `fallback` names an image without a name: "shop" of shop.tar.
 * Rejects with a sentence if it is no such file, or its images are for other machines.
 */
export async function loadImageArchive(archive: Bytes, fallback: string, kept: KeptBlobs): Promise<string[]> {
  const files = new Map<string, Bytes>();
  const links = new Map<string, string>();
  try {
    for (const { header, data } of await unpackTar(await unpackBytes(archive), { strict: true })) {
      const name = header.name.replace(/^\.?\//, '');
      if (data && header.type !== 'symlink') files.set(name, data as Bytes);
      if (header.type === 'symlink' || header.type === 'link') links.set(name, header.linkname ?? '');
    }
  } catch (error) {
    if (error instanceof TooLargeError) throw error;
    throw new Error(`this is no image: it is no tar archive (${messageOf(error)})`);
  }
  // old archives name a layer that two images share by a link: "../<id>/layer.tar"
  const file = (name: string): Bytes => {
    const target = links.get(name);
    const found = files.get(target === undefined ? name : target.replace(/^(?:\.\.\/)+/, ''));
    if (!found) throw new Error(`this image is not whole: ${name} is missing`);
    return found;
  };
  const json = <T>(name: string) => JSON.parse(new TextDecoder().decode(file(name))) as T;
  const keep = async (bytes: Bytes, mediaType: string): Promise<Descriptor> => {
    const digest = await digestOf(bytes);
    await kept.keep(digest, bytes);
    return { mediaType, digest, size: bytes.length };
  };

  const images: LoadedImage[] = [];
  const add = async (names: string[], config: Bytes, layers: { bytes: Bytes; mediaType: string }[]) => {
    const { architecture, os } = JSON.parse(new TextDecoder().decode(config)) as ImageDocument & Record<string, string>;
    if (architecture !== '386')
      throw new Error(
        `${names[0] ?? fallback} is built for ${os}/${architecture}; these nodes are linux/386: docker pull --platform linux/386 gets such a build, if there is one`,
      );
    const manifest: Manifest = {
      config: await keep(config, 'application/vnd.oci.image.config.v1+json'),
      layers: await Promise.all(layers.map(({ bytes, mediaType }) => keep(bytes, mediaType))),
    };
    const descriptor = await keep(encode({ schemaVersion: 2, mediaType: manifestType, ...manifest }), manifestType);
    for (const text of names.length > 0 ? names : [fallback]) {
      const parsed = parseImageReference(text);
      if ('error' in parsed) throw new Error(`an image cannot be named "${text}": ${parsed.error}`);
      images.push({ name: formatImageReference(parsed), descriptor });
    }
  };

  if (files.has('manifest.json'))
    for (const { Config, RepoTags, Layers } of json<DockerEntry[]>('manifest.json'))
      await add(
        RepoTags ?? [],
        file(Config),
        Layers.map((name) => ({ bytes: file(name), mediaType: 'application/vnd.oci.image.layer.v1.tar' })),
      );
  else if (files.has('index.json')) {
    const blob = (digest: string) => `blobs/${digest.replace(':', '/')}`;
    const visit = async ({ digest, annotations = {} }: Descriptor, names: string[]): Promise<void> => {
      const named = annotations['io.containerd.image.name'] ?? annotations['org.opencontainers.image.ref.name'];
      const own = named ? [/[/:]/.test(named) ? named : `${fallback}:${named}`] : names;
      const found = json<Manifest | { manifests: (Descriptor & { platform?: { architecture: string } })[] }>(
        blob(digest),
      );
      if ('manifests' in found) {
        const ours = found.manifests.find(({ platform }) => platform?.architecture === '386') ?? found.manifests[0];
        if (ours) await visit(ours, own);
        return;
      }
      const layers = found.layers.map(({ digest: layer, mediaType }) => ({ bytes: file(blob(layer)), mediaType }));
      await add(own, file(blob(found.config.digest)), layers);
    };
    for (const descriptor of json<{ manifests: Descriptor[] }>('index.json').manifests) await visit(descriptor, []);
  } else
    throw new Error('this is no image: the archive has neither a manifest.json (docker save) nor an index.json (OCI)');
  await kept.addLoaded(images);
  return images.map(({ name }) => name);
}
