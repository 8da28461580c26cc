// Caches a course's images by the hash of their inputs, so that an unchanged image keeps its digest.
// Invariant: files are replaced atomically and verified when read, so processes share the cache without a lock.

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { isGzip, isZstd } from '../../../base/lib/encoding/bytes.ts';
import { attempt, withErrorContext } from '../../../base/lib/errors.ts';
import { blobFolder, blobParts } from '../../../nodes/image-store/blob-parts.ts';
import type { Descriptor, Manifest } from '../../../nodes/image-store/bundled-registry.ts';
import type { Bytes } from '../../../nodes/image-store/file-tree.ts';
import { manifestOf, mediaTypes } from '../../../nodes/image-store/image-archive.ts';
import type { SiteFiles } from '../site-files.ts';
import type { CourseImage, SiteImages } from './site-images.ts';

export interface ImageContent {
  config: Bytes;
  layers: Bytes[];
}

/** Increase the number if the same inputs should give another image. */
export const cacheDirectory = (): string =>
  join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'drydock', 'course-images-1');

const blobFile = (name: string) => join(cacheDirectory(), 'blobs', name);
const sha256 = (content: Uint8Array | string) => createHash('sha256').update(content).digest('hex');

function write(file: string, content: Uint8Array | string): void {
  withErrorContext('cannot write to the cache, which XDG_CACHE_HOME can move', () => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, content);
    renameSync(`${file}.${process.pid}`, file);
  });
}

/** Resolves with the descriptor of the manifest. */
async function store(site: SiteImages, { config, layers }: ImageContent): Promise<Descriptor> {
  const storeBlob = (bytes: Uint8Array, mediaType: string): Descriptor => {
    const blob = { mediaType, digest: `sha256:${sha256(bytes)}`, size: bytes.length };
    if (!mediaType.startsWith(mediaTypes.layer) || !site.isBundled(blob))
      for (const { name, start, end } of blobParts(blob)) write(blobFile(name), bytes.subarray(start, end));
    return blob;
  };
  const storeLayer = async (layer: Bytes) => {
    if (isZstd(layer)) return storeBlob(layer, `${mediaTypes.layer}+zstd`);
    const gzipped = isGzip(layer) ? layer : await promisify(gzip)(layer);
    return storeBlob(gzipped, `${mediaTypes.layer}+gzip`);
  };
  const manifest = manifestOf(storeBlob(config, mediaTypes.config), await Promise.all(layers.map(storeLayer)));
  return storeBlob(manifest, mediaTypes.manifest);
}

/** Throws if a file is missing or damaged. */
function load(site: SiteImages, record: string): CourseImage {
  const files: SiteFiles = new Map();
  const loadBlob = (blob: Descriptor) => {
    const names = blobParts(blob).map(({ name }) => name);
    const bytes = Buffer.concat(names.map((name) => readFileSync(blobFile(name))));
    if (blob.digest !== `sha256:${sha256(bytes)}`) throw new Error(`${blob.digest} is damaged in ${cacheDirectory()}`);
    for (const name of names) files.set(`${blobFolder}/${name}`, { file: blobFile(name) });
    return bytes;
  };
  const manifest: Descriptor = JSON.parse(readFileSync(record, 'utf8'));
  const { config, layers }: Manifest = JSON.parse(String(loadBlob(manifest)));
  for (const layer of layers) if (!site.isBundled(layer)) loadBlob(layer);
  return { manifest, architecture: JSON.parse(String(loadBlob(config))).architecture, files };
}

export async function cachedImage(
  site: SiteImages,
  inputs: (Uint8Array | string)[],
  create: () => Promise<ImageContent>,
): Promise<CourseImage> {
  const record = join(cacheDirectory(), `${sha256(inputs.map(sha256).join())}.json`);
  const cached = attempt(() => load(site, record));
  if (cached) return cached;
  write(record, JSON.stringify(await store(site, await create())));
  return load(site, record);
}

export async function readImage(digest: string, blob: (digest: string) => Promise<Bytes>): Promise<ImageContent> {
  const { config, layers }: Manifest = JSON.parse(new TextDecoder().decode(await blob(digest)));
  return { config: await blob(config.digest), layers: await Promise.all(layers.map((layer) => blob(layer.digest))) };
}
