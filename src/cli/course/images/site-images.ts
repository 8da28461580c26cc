// The built site's image layout, with the course's images that have been added so far.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { FetchFile } from '../../../base/env/download.ts';
import { imageRepository, parseImageReference } from '../../../kubernetes/cri/image-reference.ts';
import { blobFolder, blobParts } from '../../../nodes/image-store/blob-parts.ts';
import type { Descriptor } from '../../../nodes/image-store/bundled-registry.ts';
import { chooseImage, courseEntry, type ImageRequest } from '../../../nodes/image-store/catalogue.ts';
import { readSiteFile, type SiteFiles, siteFetch } from '../site-files.ts';

export interface CourseImage {
  manifest: Descriptor;
  architecture: string | undefined;
  /** Its blobs, except the bundled ones. */
  files: SiteFiles;
}

const indexPath = 'images/index.json';

function requestOf(name: string): ImageRequest {
  const parsed = parseImageReference(name);
  if ('error' in parsed) throw new Error(parsed.error);
  return { ...parsed, repository: imageRepository(parsed) };
}

export class SiteImages {
  readonly files: SiteFiles = new Map();
  readonly fetch: FetchFile;
  readonly #directory: string;
  readonly #index: { manifests: Descriptor[] };

  constructor(directory: string) {
    const index = readSiteFile(directory, this.files, indexPath);
    if (!index)
      throw new Error("a course's images and packages need the bundled images: npm run image && npm run build");
    this.fetch = siteFetch(directory, this.files);
    this.#directory = directory;
    this.#index = JSON.parse(new TextDecoder().decode(index));
  }

  /** The digest of the manifest that nodes find under this name. */
  digestOf(name: string): string | undefined {
    return chooseImage(this.#index.manifests, requestOf(name))?.descriptor.digest;
  }

  isBundled(blob: Descriptor): boolean {
    return blobParts(blob).every(({ name }) => existsSync(join(this.#directory, blobFolder, name)));
  }

  add(name: string, { manifest, files }: CourseImage): void {
    for (const [path, file] of files) this.files.set(path, file);
    this.#index.manifests.push(courseEntry(manifest, requestOf(name)));
    this.files.set(indexPath, Buffer.from(JSON.stringify(this.#index)));
  }
}
