// Computes the layers of COPY, ADD and WORKDIR.

import { isTar } from '../../base/lib/encoding/bytes.ts';
import { compileGlob } from '../../base/lib/glob.ts';
import { TooLargeError, unpackBytes } from '../image-store/decompress.ts';
import {
  type Bytes,
  directoryEntry,
  type Entry,
  FileTree,
  isDirectory,
  maxLayerSize,
  readEntries,
} from '../image-store/file-tree.ts';
import { baseName, cleanPath, ignoreMatcher, parentOf } from '../image-store/patterns.ts';

const xzOrBzip2Archive = /\.t(ar\.)?(xz|bz2?)$/;

/** A file, or the contents of a directory. The names are relative to the destination. */
export interface Source {
  isFile: boolean;
  entries: Entry[];
}

const renamed = ({ header, data }: Entry, name: string): Entry => ({ header: { ...header, name }, data });

/** `**` matches several directories only with --parents. */
function matchingPaths(tree: FileTree, pattern: string, parents: boolean): string[] {
  const hasWildcard = /[*?[]/.test(pattern);
  if (!hasWildcard) return [cleanPath(pattern)];
  const matches = compileGlob(cleanPath(pattern), parents ? 'docker' : 'go');
  return [...tree.entries.keys()].filter((path) => path !== '' && matches(path));
}

/** The number of leading directories that --parents drops: "a/./b/c" keeps only those after the dot. */
function pivotDepth(pattern: string): number {
  const pivot = pattern.indexOf('/./');
  if (pivot === -1) return 0;
  const dropped = cleanPath(pattern.slice(0, pivot + 1));
  return dropped === '' ? 0 : dropped.split('/').length;
}

/** The entries below a directory, moved to `prefix`. */
function contentsOf(tree: FileTree, directory: string, prefix: string): Entry[] {
  return tree.below(directory).map((entry) => {
    const relativePath = entry.header.name.slice(directory.length);
    return renamed(entry, cleanPath(`${prefix}/${relativePath}`));
  });
}

/** A wildcard may match nothing, but a plain path must exist. */
export function findSources(
  tree: FileTree,
  pattern: string,
  { exclude = [] as string[], parents = false } = {},
): Source[] {
  const isExcluded = ignoreMatcher(exclude);
  const pivot = pivotDepth(pattern);
  return matchingPaths(tree, pattern, parents).map((path) => {
    const found = tree.stat(path);
    if (!found) throw new Error(`failed to compute cache key: failed to calculate checksum: "/${path}": not found`);
    const prefix = parents ? path.split('/').slice(pivot).join('/') : '';
    const { name } = found.header;
    const entries = isDirectory(found) ? contentsOf(tree, name, prefix) : [renamed(found, prefix || baseName(path))];
    return {
      isFile: !isDirectory(found) && !parents,
      entries: entries.filter(({ header }) => !isExcluded(header.name)),
    };
  });
}

/** ADD extracts a file if its content is a tar archive. */
export async function extracted(source: Source): Promise<Source> {
  const [entry] = source.entries;
  if (!source.isFile || !entry?.data) return source;
  const { name } = entry.header;
  if (xzOrBzip2Archive.test(name)) {
    throw new Error(`${name}: ADD does not support xz and bzip2 here: use COPY and RUN tar`);
  }
  const archive = await unpackBytes(entry.data as Bytes, maxLayerSize).catch((error) => {
    const problem = error instanceof TooLargeError ? 'is too large when extracted' : 'is damaged';
    throw new Error(`${name} ${problem}`);
  });
  if (!isTar(archive)) return source;
  return { isFile: false, entries: new FileTree().apply(await readEntries(archive)).below('') };
}

/** Finds a name in the image's passwd or group file. `primaryGroup` has a meaning only for a user. */
function lookUp(tree: FileTree, kind: 'user' | 'group', name: string): { id: number; primaryGroup: number } {
  if (name === 'root') return { id: 0, primaryGroup: 0 };
  if (/^\d+$/.test(name)) return { id: Number(name), primaryGroup: Number(name) };

  const file = kind === 'user' ? 'passwd' : 'group';
  const lines = new TextDecoder().decode(tree.stat(`etc/${file}`)?.data).split('\n');
  const line = lines.find((each) => each.startsWith(`${name}:`));
  if (!line) throw new Error(`unable to find ${kind} ${name}: no matching entries in ${file} file`);
  const [_name, _password, id, primaryGroup] = line.split(':');
  return { id: Number(id), primaryGroup: Number(primaryGroup) };
}

/** Resolves USER[:GROUP] in the image's own files. */
function ownerOf(tree: FileTree, text: string): { uid: number; gid: number } {
  const [userName, groupName] = text.split(':');
  const user = lookUp(tree, 'user', userName || 'root');
  const gid = groupName ? lookUp(tree, 'group', groupName).id : user.primaryGroup;
  return { uid: user.id, gid };
}

const octalMode = /^0?[0-7]{1,4}$/;
const symbolicClause = /^(?<who>[ugoa]*)(?<operator>[-+=])(?<permissions>[rwxX]*)$/;
const modeMasks: Record<string, number> = { u: 0o700, g: 0o070, o: 0o007, a: 0o777, r: 0o444, w: 0o222, x: 0o111 };

function maskOf(letters: string): number {
  let mask = 0;
  for (const letter of letters) mask |= modeMasks[letter] ?? 0;
  return mask;
}

/** Applies an octal or symbolic mode. */
function changeMode(entry: Entry, chmod: string): number {
  if (octalMode.test(chmod)) return Number.parseInt(chmod, 8);
  let mode = entry.header.mode ?? 0o644;
  for (const clause of chmod.split(',')) {
    const { who, operator, permissions = '' } = symbolicClause.exec(clause)?.groups ?? {};
    if (!operator) throw new Error(`invalid chmod parameter: '${chmod}'`);

    // X means x for directories and for files that someone may already execute.
    const isExecutable = isDirectory(entry) || (mode & maskOf('x')) !== 0;
    const letters = permissions.replaceAll('X', isExecutable ? 'x' : '');
    const scope = maskOf(who || 'a');
    const bits = scope & maskOf(letters);
    if (operator === '+') mode |= bits;
    else if (operator === '-') mode &= ~bits;
    else mode = (mode & ~scope) | bits;
  }
  return mode;
}

/** The layer that copies `sources` to `destination` in `tree`. A trailing slash makes the destination a directory. */
export function copyLayer(
  tree: FileTree,
  sources: Source[],
  destination: string,
  { chown = '', chmod = '' } = {},
): Entry[] {
  const owner = chown ? ownerOf(tree, chown) : {};
  // BuildKit gives a numeric mode also to the directories that it creates for the destination.
  const directoryMode = octalMode.test(chmod) ? { mode: Number.parseInt(chmod, 8) } : {};
  const layer = new Map<string, Entry>();
  // Existing parents are repeated, because overlayfs takes a directory's owner and mode from its uppermost layer.
  const addDirectory = (path: string): void => {
    if (!path || isDirectory(layer.get(path))) return;
    addDirectory(parentOf(path));
    const entry = layer.get(path) ?? tree.entries.get(path) ?? directoryEntry(path, { ...owner, ...directoryMode });
    if (!isDirectory(entry)) throw new Error(`cannot copy to non-directory: /${path}`);
    layer.set(path, entry);
  };

  const intoDirectory = destination.endsWith('/') || isDirectory(tree.stat(destination));
  if (!intoDirectory && sources.filter(({ isFile }) => isFile).length > 1) {
    throw new Error('with more than one source file, the destination must be a directory and end with a /');
  }

  for (const { isFile, entries } of sources) {
    if (!isFile) addDirectory(tree.resolve(destination));
    for (const entry of entries) {
      const target = isFile && !intoDirectory ? destination : `${destination}/${entry.header.name}`;
      const name = tree.resolve(target, isDirectory(entry));
      if (!isDirectory(entry) && isDirectory(layer.get(name) ?? tree.entries.get(name))) {
        throw new Error(`cannot replace directory /${name} with a file`);
      }
      addDirectory(parentOf(name));
      const mode = chmod ? { mode: changeMode(entry, chmod) } : {};
      if (name) layer.set(name, { header: { ...entry.header, name, ...owner, ...mode }, data: entry.data });
    }
  }
  return [...layer.values()];
}
