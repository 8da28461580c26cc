// The files that a course adds to the built site, or replaces in it.

import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The content, or the absolute path of a file that has it. */
export type SiteFile = Uint8Array | { file: string };

/** By path in the site, such as "images/index.json". */
export type SiteFiles = Map<string, SiteFile>;

export const contentOf = (source: SiteFile): Uint8Array => ('file' in source ? readFileSync(source.file) : source);

export const sizeOf = (source: SiteFile): number => ('file' in source ? statSync(source.file).size : source.length);

/** Reads a path from `files`, or else from the built site in the directory `site`. Undefined if neither has it. */
export function readSiteFile(site: string, files: SiteFiles, path: string): Uint8Array | undefined {
  const source = files.get(path);
  if (source) return contentOf(source);
  if (path.split(/[/\\]/).includes('..')) return undefined;
  const file = join(site, path);
  return statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file) : undefined;
}

/** Responds like a static host of the site. */
export const siteFetch =
  (site: string, files: SiteFiles) =>
  async (url: string): Promise<Response> => {
    const path = url.replace(/\?.*/, '');
    const content = readSiteFile(site, files, path);
    if (!content) return new Response('not found', { status: 404, statusText: 'Not Found' });
    const type = path.endsWith('.json') ? 'application/json' : 'application/octet-stream';
    return new Response(content as Uint8Array<ArrayBuffer>, { headers: { 'content-type': type } });
  };

/** The limit of Cloudflare Pages, which is the lowest among the common static hosts. */
export const maxFileBytes = 25 * 2 ** 20;

export function checkSize(name: string, source: SiteFile): void {
  const size = sizeOf(source);
  if (size <= maxFileBytes) return;
  // Rounded up to one decimal place.
  const mebibytes = Math.ceil((10 * size) / 2 ** 20) / 10;
  throw new Error(`${name} has ${mebibytes} MiB, and some static hosts accept at most 25 MiB per file`);
}

/** For the names of files that never change. workers/service-worker.ts recognizes them by the hash's length. */
export const contentHash = (content: Uint8Array | string): string =>
  createHash('sha256').update(content).digest('hex').slice(0, 16);
