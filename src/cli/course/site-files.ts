// The files that a course adds to the built site, or replaces in it.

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
