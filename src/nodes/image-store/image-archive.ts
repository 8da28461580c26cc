// Imports images from a file: the output of `docker save` and `podman save`, or an OCI layout in a tar archive.

import { unpackTar } from 'modern-tar';
import { formatMegabytes, isTar } from '../../base/lib/encoding/bytes.ts';
import { messageOf, withErrorContext } from '../../base/lib/errors.ts';
import { formatImageReference, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import type { BlobCache, LoadedImage } from './blob-cache.ts';
import { type Descriptor, digestOf, type Manifest } from './bundled-registry.ts';
import { maxImageSize, TooLargeError, unpackBytes, withEndBlocks } from './decompress.ts';
import { bestBuild, emulatedPlatform, nodePlatform, type Platform, platformName } from './platform.ts';

/** Any run of "/", "./" and "../" at the start of a path. */
const leadingSlashesAndDots = /^(?:\.{0,2}\/)+/;

type Bytes = Uint8Array<ArrayBuffer>;
type Archive = Awaited<ReturnType<typeof openArchive>>;

/** An image for one platform. `config` and `layers` are paths in the archive. */
interface Build {
  name: string;
  config: string;
  layers: { path: string; mediaType: string }[];
}

export const mediaTypes = {
  manifest: 'application/vnd.oci.image.manifest.v1+json',
  config: 'application/vnd.oci.image.config.v1+json',
  layer: 'application/vnd.oci.image.layer.v1.tar',
};
/** Indexes can refer to each other in a cycle. */
const maxDocumentReads = 1000;

export const encodeJson = (value: unknown): Bytes => new TextEncoder().encode(JSON.stringify(value));
export const manifestOf = (config: Descriptor, layers: Descriptor[]): Bytes =>
  encodeJson({ schemaVersion: 2, mediaType: mediaTypes.manifest, config, layers });

/** Throws TooLargeError, so that an oversized file is never read. */
export function checkArchiveSize(bytes: number): void {
  if (bytes > maxImageSize) throw new TooLargeError(`it has ${formatMegabytes(bytes)}`);
}

/**
 * Stores the images of an archive, which may be compressed, and resolves with their names. `fallback` names an untagged
 * image: "shop" for shop.tar. Rejects if the file is not an image archive, or if one of its images has neither a 386
 * nor an amd64 build.
 */
export async function loadImageArchive(bytes: Bytes, fallback: string, blobCache: BlobCache): Promise<string[]> {
  const { blobs, images } = await readImageArchive(bytes, fallback);
  await blobCache.keepAll(blobs, images);
  return images.map(({ name }) => name);
}

/** The images of an archive, and their blobs by digest. `verify` may reject an image. */
export async function readImageArchive(
  bytes: Bytes,
  fallback: string,
  verify?: (config: object, layers: Bytes[]) => Promise<void>,
): Promise<{ images: LoadedImage[]; blobs: Map<string, Bytes> }> {
  const blobs = new Map<string, Bytes>();
  const archive = await openArchive(bytes);
  const keep = async (blob: Bytes, mediaType: string): Promise<Descriptor> => {
    const digest = await digestOf(blob);
    blobs.set(digest, blob);
    return { mediaType, digest, size: blob.length };
  };
  const store = async ({ config, layers }: Build) => {
    await verify?.(
      archive.json(config),
      layers.map(({ path }) => archive.read(path)),
    );
    const manifest = manifestOf(
      await keep(archive.read(config), mediaTypes.config),
      await Promise.all(layers.map(async ({ path, mediaType }) => keep(archive.read(path), mediaType))),
    );
    return keep(manifest, mediaTypes.manifest);
  };

  const images: LoadedImage[] = [];
  const byConfig = new Map<string, Descriptor>();
  for (const build of selectBuilds(archive, fallback)) {
    const parsed = parseImageReference(build.name);
    if ('error' in parsed) throw new Error(`an image cannot be named "${build.name}": ${parsed.error}`);
    const descriptor = byConfig.get(build.config) ?? (await store(build));
    byConfig.set(build.config, descriptor);
    images.push({ name: formatImageReference(parsed), descriptor });
  }
  return { images, blobs };
}

/** The best build of every image name. */
function selectBuilds(archive: Archive, fallback: string): Build[] {
  if (!archive.has('manifest.json') && !archive.has('index.json')) {
    throw new Error(
      'this is not an image: the archive has neither a manifest.json (docker save) nor an index.json (OCI)',
    );
  }
  const configOf = ({ config }: Build) => archive.json<Platform>(config);
  const platformOf = (build: Build) => platformName(configOf(build));
  const runsHere = (build: Build) => platformOf(build) === nodePlatform;

  const listed = archive.has('manifest.json') ? dockerBuilds(archive, fallback) : [];
  // manifest.json lists one platform per image, usually that of the machine that saved it; index.json lists them all
  const needsIndex = archive.has('index.json') && (listed.length === 0 || !listed.every(runsHere));
  const indexed = needsIndex ? ociBuilds(archive, 'index.json', fallback, fallback) : [];

  // attestations and signatures are stored as images without a platform
  const builds = (indexed.length > 0 ? indexed : listed).filter((build) => !platformOf(build).endsWith('/unknown'));
  if (builds.length === 0) throw new Error('the archive contains no complete image');
  return [...new Set(builds.map(({ name }) => name))].map((name) => {
    const candidates = builds.filter((build) => build.name === name);
    const found = bestBuild(candidates, configOf);
    if (found) return found;
    const platforms = [...new Set(candidates.map(platformOf))].join(', ');
    throw new Error(
      `${name} is built for ${platforms}; these nodes are ${nodePlatform}. Build or pull it with --platform ${emulatedPlatform}, which runs here under emulation, or with the faster --platform ${nodePlatform} if that exists, and save it again`,
    );
  });
}

function dockerBuilds(archive: Archive, fallback: string): Build[] {
  const entries = archive.json<{ Config: string; RepoTags?: string[]; Layers?: string[] }[]>('manifest.json');
  return (Array.isArray(entries) ? entries : []).flatMap(({ Config, RepoTags, Layers }) => {
    const layers = (Layers ?? []).map((path) => ({ path, mediaType: mediaTypes.layer }));
    return (RepoTags?.length ? RepoTags : [fallback]).map((name) => ({ name, config: Config, layers }));
  });
}

/**
 * The builds below an index or manifest. An index also lists platforms that were never pulled, whose blobs are absent.
 */
function ociBuilds(archive: Archive, path: string, name: string, fallback: string): Build[] {
  if (!archive.has(path)) return [];
  const pathOf = ({ digest }: Descriptor) => `blobs/${digest.replace(':', '/')}`;
  const { manifests, config, layers } = archive.json<Partial<Manifest> & { manifests?: Descriptor[] }>(path);
  if (config && archive.has(pathOf(config))) {
    const paths = (layers ?? []).map((layer) => ({ path: pathOf(layer), mediaType: layer.mediaType }));
    return [{ name, config: pathOf(config), layers: paths }];
  }
  return (manifests ?? []).flatMap((child) => {
    const { annotations } = child;
    const reference = annotations?.['io.containerd.image.name'] ?? annotations?.['org.opencontainers.image.ref.name'];
    // The outermost name wins.
    if (name !== fallback || !reference) return ociBuilds(archive, pathOf(child), name, fallback);
    const isOnlyTag = !/[/:]/.test(reference);
    const childName = isOnlyTag ? `${fallback}:${reference}` : reference;
    return ociBuilds(archive, pathOf(child), childName, fallback);
  });
}

/** `tar` is undefined if the archive could not be decompressed. */
function describeDamage(error: unknown, tar: Bytes | undefined): string {
  if (!tar) return 'truncated or damaged';
  const cause = messageOf(error);
  return cause.includes('truncated') ? 'truncated' : `damaged (${cause})`;
}

/** Reads an archive's files, and the targets of its links, by path. */
async function extractArchive(bytes: Bytes) {
  const files = new Map<string, Bytes>();
  const links = new Map<string, string>();
  const relative = (path: string) => path.replace(leadingSlashesAndDots, '');
  let tar: Bytes | undefined;
  try {
    tar = await unpackBytes(bytes);
    // a repeated layer is stored as a link: "../<id>/layer.tar"
    for (const { header, data } of await unpackTar(withEndBlocks(tar), { strict: true })) {
      if (header.name.split('/').includes('..')) throw new Error(`invalid entry name "${header.name}"`);
      else if (header.linkname) links.set(relative(header.name), relative(header.linkname));
      else if (data) files.set(relative(header.name), data as Bytes);
    }
  } catch (error) {
    if (error instanceof TooLargeError) throw error;
    if (tar && !isTar(tar)) throw new Error('this is not an image: it is not a tar archive');
    throw new Error(`the archive is ${describeDamage(error, tar)}: save or download it again`);
  }
  return { files, links };
}

async function openArchive(bytes: Bytes) {
  const { files, links } = await extractArchive(bytes);
  const find = (path: string) => files.get(links.get(path) ?? path);
  const read = (path: string): Bytes => {
    const found = find(path);
    if (!found) throw new Error(`the archive is incomplete: ${path} is missing`);
    return found;
  };
  let reads = 0;
  const json = <T>(path: string): T => {
    reads++;
    if (reads > maxDocumentReads) throw new Error('the archive has too many manifests, or a cycle of them');
    const text = new TextDecoder().decode(read(path));
    return withErrorContext(`${path} in the archive is not valid JSON`, () => JSON.parse(text) ?? {});
  };
  return { has: (path: string) => find(path) !== undefined, read, json };
}
