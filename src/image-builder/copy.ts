// Computes the layers of COPY, ADD and WORKDIR.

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
import { baseName, cleanPath, globMatcher, ignoreMatcher, parentOf } from '../image-store/patterns.ts';
import { isTar } from '../lib/encoding/bytes.ts';

/** A file, or the contents of a directory. The names are relative to the destination. */
export interface Source {
  isFile: boolean;
  entries: Entry[];
}

const renamed = ({ header, data }: Entry, name: string): Entry => ({ header: { ...header, name }, data });

/** A wildcard may match nothing, but a plain path must exist. */
export function findSources(
  tree: FileTree,
  pattern: string,
  { exclude = [] as string[], parents = false } = {},
): Source[] {
  const isExcluded = ignoreMatcher(exclude);
  const paths = /[*?[]/.test(pattern)
    ? [...tree.entries.keys()].filter(Boolean).filter(globMatcher(pattern))
    : [cleanPath(pattern)];
  // with --parents, "a/./b/c" keeps the directories after the dot
  const pivot = cleanPath(pattern.slice(0, pattern.indexOf('/./') + 1))
    .split('/')
    .filter(Boolean).length;
  return paths.map((path) => {
    const found = tree.stat(path);
    if (!found) throw new Error(`failed to compute cache key: failed to calculate checksum: "/${path}": not found`);
    const prefix = parents ? path.split('/').slice(pivot).join('/') : '';
    const { name } = found.header;
    const entries = isDirectory(found)
      ? tree.below(name).map((entry) => renamed(entry, cleanPath(`${prefix}/${entry.header.name.slice(name.length)}`)))
      : [renamed(found, prefix || baseName(path))];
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
  if (/\.t(ar\.)?(xz|bz2?)$/.test(name))
    throw new Error(`${name}: ADD does not support xz and bzip2 here: use COPY and RUN tar`);
  const archive = await unpackBytes(entry.data as Bytes, maxLayerSize).catch((error) => {
    throw new Error(`${name} ${error instanceof TooLargeError ? 'is too large when extracted' : 'is damaged'}`);
  });
  if (!isTar(archive)) return source;
  return { isFile: false, entries: new FileTree().apply(await readEntries(archive)).below('') };
}

/** Resolves USER[:GROUP] in the image's own files. */
function ownerOf(tree: FileTree, text: string): { uid: number; gid: number } {
  const lookUp = (kind: 'user' | 'group', name: string): string[] => {
    if (/^(\d+|root)$/.test(name)) return Array(2).fill(name.replace('root', '0'));
    const file = kind === 'user' ? 'passwd' : 'group';
    const lines = new TextDecoder().decode(tree.stat(`etc/${file}`)?.data).split('\n');
    const line = lines.find((each) => each.startsWith(`${name}:`));
    if (!line) throw new Error(`unable to find ${kind} ${name}: no matching entries in ${file} file`);
    return line.split(':').slice(2);
  };
  const [user, group] = text.split(':');
  const [uid, gid] = lookUp('user', user || 'root');
  return { uid: Number(uid), gid: Number(group ? lookUp('group', group)[0] : gid) };
}

/** Applies an octal or symbolic mode. */
function changeMode(entry: Entry, chmod: string): number {
  if (/^0?[0-7]{1,4}$/.test(chmod)) return Number.parseInt(chmod, 8);
  return chmod.split(',').reduce((mode, clause) => {
    const [, who, operator, what = ''] = /^([ugoa]*)([-+=])([rwxX]*)$/.exec(clause) ?? [];
    if (!operator) throw new Error(`invalid chmod parameter: '${chmod}'`);
    const X = isDirectory(entry) || mode & 0o111 ? 0o111 : 0;
    const masks: Record<string, number> = { u: 0o700, g: 0o70, o: 0o7, a: 0o777, r: 0o444, w: 0o222, x: 0o111, X };
    const mask = (letters: string) => [...letters].reduce((all, letter) => all | (masks[letter] ?? 0), 0);
    const scope = mask(who || 'a');
    const bits = scope & mask(what);
    return operator === '-' ? mode & ~bits : (operator === '=' ? mode & ~scope : mode) | bits;
  }, entry.header.mode ?? 0o644);
}

/** The layer that copies `sources` to `destination` in `tree`. A trailing slash makes the destination a directory. */
export function copyLayer(
  tree: FileTree,
  sources: Source[],
  destination: string,
  { chown = '', chmod = '' } = {},
): Entry[] {
  const owner = chown ? ownerOf(tree, chown) : {};
  const layer = new Map<string, Entry>();
  // Existing parents are repeated, because overlayfs takes a directory's owner and mode from its uppermost layer.
  const addDirectory = (path: string): void => {
    if (!path || isDirectory(layer.get(path))) return;
    addDirectory(parentOf(path));
    const entry = layer.get(path) ?? tree.entries.get(path) ?? directoryEntry(path, owner);
    if (!isDirectory(entry)) throw new Error(`cannot copy to non-directory: /${path}`);
    layer.set(path, entry);
  };
  const intoDirectory = destination.endsWith('/') || isDirectory(tree.stat(destination));
  if (!intoDirectory && sources.filter(({ isFile }) => isFile).length > 1)
    throw new Error('with more than one source file, the destination must be a directory and end with a /');
  for (const { isFile, entries } of sources) {
    if (!isFile) addDirectory(tree.resolve(destination));
    for (const entry of entries) {
      const target = isFile && !intoDirectory ? destination : `${destination}/${entry.header.name}`;
      const name = tree.resolve(target, isDirectory(entry));
      if (!isDirectory(entry) && isDirectory(layer.get(name) ?? tree.entries.get(name)))
        throw new Error(`cannot replace directory /${name} with a file`);
      addDirectory(parentOf(name));
      const mode = chmod ? { mode: changeMode(entry, chmod) } : {};
      if (name) layer.set(name, { header: { ...entry.header, name, ...owner, ...mode }, data: entry.data });
    }
  }
  return [...layer.values()];
}
