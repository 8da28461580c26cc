// Reads a course folder. No path or symbolic link may lead outside it. On every system, paths match as they do on
// Windows and macOS: with either slash, in any case and in any Unicode normalization form.

import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { isAbsolute, join, posix, relative, sep } from 'node:path';

/** Whether `path` is `folder` or is below it. Both must be real paths. */
export function isInside(folder: string, path: string): boolean {
  const rest = relative(folder, path);
  return rest.split(sep)[0] !== '..' && !isAbsolute(rest);
}

/** Turns ".\week1\lab\" into "week1/lab". */
export const normalizePath = (path: string): string =>
  posix.normalize(path.normalize().replaceAll('\\', '/')).replace(/(?<=.)\/$/, '');

const clutterName =
  /^(\.DS_Store|\._.*|__MACOSX|Icon\r|Thumbs\.db|desktop\.ini|\.git.*|node_modules|__pycache__|#.*#|\.#.*|~\$.*|.*(~|\.(bak|orig|sw[op])|:Zone\.Identifier))$/i;
/** Starts with "..", a slash or a drive letter. */
const outsidePath = /^(\.\.(\/|$)|\/|[a-z]:\/)/i;

/** Created by an operating system, an editor or a package manager. */
export const isClutter = (path: string): boolean => clutterName.test(posix.basename(path));

export const isUnpublished = (path: string): boolean => posix.basename(path).startsWith('.') || isClutter(path);

function follow(root: string, file: string, shown: string): string {
  if (!existsSync(file)) throw new Error(`${shown} is a broken link`);
  const target = realpathSync.native(file);
  if (!isInside(root, target)) throw new Error(`${shown} links to ${target}, which is outside the course folder`);
  return target;
}

function findEntry(directory: string, name: string): string | undefined {
  if (existsSync(join(directory, name))) return name;
  const names = statSync(directory).isDirectory() ? readdirSync(directory).sort() : [];
  return (
    names.find((each) => each.normalize() === name) ??
    names.find((each) => each.normalize().toLowerCase() === name.toLowerCase())
  );
}

/** The real path of `path` in `folder`, or undefined if it does not exist. Throws if it leaves the folder. */
export function findInside(folder: string, path: string): string | undefined {
  const normalized = normalizePath(path);
  if (outsidePath.test(normalized)) throw new Error(`${path} is outside the course folder`);
  const root = realpathSync.native(folder);
  let found = root;
  for (const name of normalized.split('/')) {
    const entry = findEntry(found, name);
    if (entry === undefined) return undefined;
    found = follow(root, join(found, entry), path);
  }
  return found;
}

/** Like `findInside`, but also throws if the path does not exist. */
export function resolveInside(folder: string, path: string): string {
  const found = findInside(folder, path);
  if (!found) throw new Error(`${path} does not exist`);
  return found;
}

/**
 * Maps the files below the directory `path` ("templates/web.yaml") to their real paths. `skip` gets the same relative
 * names, also of directories, before links are followed. Throws if a link leaves `folder`.
 */
export function listFiles(folder: string, path: string, skip = isUnpublished): Map<string, string> {
  const root = realpathSync.native(folder);
  const files = new Map<string, string>();
  function visit(directory: string, prefix: string, parents: readonly string[]): void {
    for (const entry of readdirSync(directory).sort()) {
      const name = prefix + entry.normalize();
      if (skip(name)) continue;
      const shown = normalizePath(`${path}/${name}`);
      const file = follow(root, join(directory, entry), shown);
      const stats = statSync(file);
      if (stats.isFile()) files.set(name, file);
      else if (parents.some((each) => isInside(file, each)))
        throw new Error(`${shown} links to a folder that contains it`);
      else if (stats.isDirectory()) visit(file, `${name}/`, [...parents, file]);
    }
  }
  const top = resolveInside(folder, path);
  if (!statSync(top).isDirectory()) throw new Error(`${path} is not a folder`);
  visit(top, '', [top]);
  return files;
}
