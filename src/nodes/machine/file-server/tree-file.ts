// A file of the terminal's FileTree, as the inode that a 9P session uses. Its attributes are read from the tree on
// demand, except for its owner, which the tree does not store.

import type { Stats } from '../../../base/files/file-system.ts';
import { FileTree } from '../../../base/files/file-tree.ts';
import { dirname } from '../../../base/files/path.ts';
import { byteString, bytesOfBinary, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { Attributes } from './records.ts';
import { fileTypes, type Inode } from './volume.ts';
import { FileError } from './wire.ts';

export type Owner = Pick<Attributes, 'uid' | 'gid'>;

export interface TreeFile extends Inode {
  /** Changes when a caching client must treat it as a new file. */
  ino: number;
  /** A file that was deleted while it was open moves to a tree of its own. */
  tree: FileTree;
  path: string;
  type: Stats['type'];
  /** When a directory's entries last changed, which the tree does not record. Watchers and Python's imports need it. */
  entriesChangedAt: number;
  /** The browser's storage had no room for it, so it was removed while it was being written. */
  isRefused?: boolean;
  /** Its state before the latest change, which the tree reports only afterwards. */
  lastState?: { stats: Stats; content: Uint8Array | undefined } | undefined;
}

const typeBits = { file: fileTypes.regular, directory: fileTypes.directory, symlink: fileTypes.symlink };

/** Empty, "." or "..", or containing a slash. */
const invalidName = /^\.{0,2}$|\//;

/** `inodeAt` returns the inode for the path of one of a directory's entries. */
export function createTreeFile(
  fields: Owner & Pick<TreeFile, 'tree' | 'path' | 'type' | 'ino'>,
  inodeAt: (path: string) => TreeFile,
): TreeFile {
  function listEntries() {
    const entries = file.tree.readdir(pathOf(file)).map((text): [string, { slot: number; inode: TreeFile }] => {
      const name = clientName(text);
      const inode = inodeAt(childPath(file, name));
      return [name, { slot: inode.ino, inode }];
    });
    return entries.values();
  }

  const file: TreeFile = {
    ...fields,
    rdev: 0,
    links: 1,
    holders: 0,
    entriesChangedAt: 0,
    // A session only iterates over this Map, so it stays empty, and its iterator reads the tree.
    entries: fields.type === 'directory' ? Object.assign(new Map(), { [Symbol.iterator]: listEntries }) : undefined,
    get mode() {
      return typeBits[file.type] | statsOf(file).mode;
    },
    get size() {
      return statsOf(file).size;
    },
    get mtime() {
      return Math.floor(Math.max(statsOf(file).mtime, file.entriesChangedAt));
    },
    get atime() {
      return file.mtime;
    },
    get ctime() {
      return file.mtime;
    },
  };
  recordState(file);
  return file;
}

/** Names in the tree are text. A client's names are bytes, which a session passes as one character per byte. */
export const clientName = (name: string): string => byteString(toBytes(name));

/** Throws EINVAL if the bytes are not UTF-8. */
export function decodeName(bytes: Uint8Array): string {
  const text = attempt(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
  if (text === undefined) throw new FileError('EINVAL');
  return text;
}

/** The path in the tree of the entry that a client calls `name`. */
export function childPath(directory: TreeFile, name: string): string {
  if (invalidName.test(name)) throw new FileError('EINVAL');
  return `${pathOf(directory).replace(/\/$/, '')}/${decodeName(bytesOfBinary(name))}`;
}

/** Throws if the path now leads through a link, or to a file of another type. */
function statsOf({ tree, path, type }: TreeFile): Stats {
  const stats = tree.lstat(path);
  if (stats?.type !== type || tree.realpath(dirname(path)) !== dirname(path)) throw new FileError('ENOENT');
  return stats;
}

/** Throws like `statsOf` if the path is no longer valid. */
export function pathOf(file: TreeFile): string {
  statsOf(file);
  return file.path;
}

export function recordState(file: TreeFile): void {
  const stats = file.tree.lstat(file.path);
  if (stats?.type !== file.type) return;
  file.lastState = { stats, content: file.type === 'file' ? file.tree.readFile(file.path) : undefined };
}

/** Whether its path no longer leads to it, since the last `recordState`. */
export const isDisplaced = ({ tree, path, lastState }: TreeFile): boolean =>
  tree.lstat(path)?.ino !== lastState?.stats.ino;

/** Whether its mode or content has changed since the last `recordState`. */
export function isModified({ tree, path, type, lastState }: TreeFile): boolean {
  const stats = tree.lstat(path);
  if (stats?.type !== type) return false;
  return stats.mode !== lastState?.stats.mode || (type === 'file' && tree.readFile(path) !== lastState.content);
}

/** Call after the file was deleted. Whoever has it open can still read and write it. */
export function detach(file: TreeFile): void {
  const { lastState, holders, type } = file;
  const { tree, path } = Object.assign(file, { tree: new FileTree(), path: '/deleted' });
  if (!holders || !lastState) return;
  const { mode } = lastState.stats;
  if (type === 'directory') tree.mkdir(path, { mode });
  else if (type === 'symlink') tree.symlink(path, path);
  else tree.writeFile(path, lastState.content ?? '', { mode });
}
