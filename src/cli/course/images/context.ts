// Reads a Dockerfile and its build context from a course folder.

import { readdirSync, readFileSync, type Stats, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { decodeText } from '../../../base/lib/encoding/unicode.ts';
import { checkContextSize, directoryEntry, type Entry, fileEntry } from '../../../nodes/image-store/file-tree.ts';
import { ignoreMatcher } from '../../../nodes/image-store/patterns.ts';
import { findInside, isInside, normalizePath, resolveInside } from '../folder.ts';

export interface BuildContext {
  dockerfile: string;
  entries: Entry[];
}

/** `COPY . .` would publish these, and their changes would rebuild the image. */
const ignoredByDefault = ['.git', '.DS_Store', '._*', 'Thumbs.db', 'desktop.ini'].map((name) => `**/${name}`);

const ownerExecuteBit = 0o100;

/** Windows has no execute bit, so Docker makes every file of a context executable there. */
function modeOf({ mode }: Stats): number {
  return process.platform === 'win32' || mode & ownerExecuteBit ? 0o755 : 0o644;
}

/** A link within the context stays a link. One to elsewhere in the course is replaced by its target. */
function readEntries(folder: string, path: string, ignoreLines: string[]): Entry[] {
  const top = resolveInside(folder, path);
  const isIgnored = ignoreMatcher([...ignoredByDefault, ...ignoreLines]);
  const hasExceptions = ignoreLines.some((line) => line.trim().startsWith('!'));
  const entries: Entry[] = [];
  let size = 0;
  function visit(directory: string, prefix: string, parents: string[]): void {
    for (const item of readdirSync(directory, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const name = prefix + item.name.normalize();
      const own = join(directory, item.name);
      if (isIgnored(name)) {
        if (hasExceptions && item.isDirectory()) visit(own, `${name}/`, [...parents, own]);
        continue;
      }
      const file = item.isSymbolicLink() ? resolveInside(folder, `${path}/${name}`) : own;
      const stats = statSync(file);
      if (item.isSymbolicLink() && isInside(top, file)) {
        const linkname = normalizePath(relative(join(top, prefix), file));
        entries.push({ header: { name, type: 'symlink', mode: 0o777, size: 0, linkname } });
      } else if (stats.isFile()) {
        size += stats.size;
        checkContextSize(size, entries.length + 1);
        entries.push(fileEntry(name, readFileSync(file), modeOf(stats)));
      } else if (parents.some((parent) => isInside(file, parent)))
        throw new Error(`${path}/${name} links to a folder that contains it`);
      else if (stats.isDirectory()) {
        entries.push(directoryEntry(name));
        visit(file, `${name}/`, [...parents, file]);
      }
    }
  }
  visit(top, '', [top]);
  return entries;
}

/** Also returns the names of the Dockerfile and its ignore file, for messages. */
export function readContext(folder: string, path: string): BuildContext & { filename: string; ignoreFile: string } {
  const firstOf = (...names: string[]) => names.find((name) => findInside(folder, `${path}/${name}`));
  const read = (name: string) => decodeText(readFileSync(resolveInside(folder, `${path}/${name}`)));
  const filename = firstOf('Dockerfile', 'Containerfile');
  if (!filename) throw new Error(`there is no Dockerfile in ${path}`);
  const ignoreFile = firstOf('Dockerfile.dockerignore', '.dockerignore', '.containerignore');
  const entries = readEntries(folder, path, ignoreFile ? read(ignoreFile).split('\n') : []);
  return { dockerfile: read(filename), entries, filename, ignoreFile: ignoreFile ?? '.dockerignore' };
}
