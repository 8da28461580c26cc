// A file of the terminal's FileTree, as the inode that a 9P session uses.

import type { Stats } from '../../../base/files/file-system.ts';
import { FileTree } from '../../../base/files/file-tree.ts';
import { dirname } from '../../../base/files/path.ts';
import type { Inode } from './volume.ts';
import { FileError } from './wire.ts';

export interface TreeFile extends Inode {
  /** Changes when a caching client must treat it as a new file. */
  ino: number;
  /** A file that was deleted while it was open moves to a tree of its own. */
  tree: FileTree;
  path: string;
  type: Stats['type'];
  /** When an entry last changed, which the tree does not record. Watchers and Python's imports depend on it. */
  changed: number;
  /** The store had no room for it, so it was removed while it was being written. */
  isRefused?: boolean;
  /** Its state before the latest change, which the tree reports only afterwards. */
  known?: { stats: Stats; content: Uint8Array | undefined };
}

/** Throws if the path now leads through a link, or to a file of another type. */
export function statsOf({ tree, path, type }: TreeFile): Stats {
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
  file.known = { stats, content: file.type === 'file' ? file.tree.readFile(file.path) : undefined };
}

/** Whether its path no longer leads to it, since the last `recordState`. */
export const isDisplaced = ({ tree, path, known }: TreeFile): boolean => tree.lstat(path)?.ino !== known?.stats.ino;

/** Whether its mode or content has changed since the last `recordState`. */
export function isModified({ tree, path, type, known }: TreeFile): boolean {
  const stats = tree.lstat(path);
  if (stats?.type !== type) return false;
  return stats.mode !== known?.stats.mode || (type === 'file' && tree.readFile(path) !== known.content);
}

/** Call after the file was deleted. Whoever has it open can still read and write it. */
export function detach(file: TreeFile): void {
  const { known, holders, type } = file;
  const { tree, path } = Object.assign(file, { tree: new FileTree(), path: '/deleted' });
  if (!holders || !known) return;
  const { mode } = known.stats;
  if (type === 'directory') tree.mkdir(path, { mode });
  else if (type === 'symlink') tree.symlink(path, path);
  else tree.writeFile(path, known.content ?? '', { mode });
}
