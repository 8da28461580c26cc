// A file tree as a flat list, for saved sandboxes and links. Hard links become separate files.

import { FileError, type Stats } from './file-system.ts';
import type { FileTree } from './file-tree.ts';
import { absolute, dirname } from './path.ts';

export interface FileEntry {
  path: string;
  type: Stats['type'];
  mode: number;
  mtime: number;
  content?: Uint8Array;
  target?: string;
}

/** Everything but the root, each directory before its entries. Contents are shared with the tree. */
export function exportEntries(tree: FileTree): FileEntry[] {
  return tree.walk('/').map(([path, { type, mode, mtime }]) => ({
    path,
    type,
    mode,
    mtime,
    ...(type === 'file' && { content: tree.readFile(path) }),
    ...(type === 'symlink' && { target: tree.readlink(path) }),
  }));
}

function isValid({ path, type, mode, mtime, content, target }: FileEntry): boolean {
  if (typeof path !== 'string' || path !== absolute(path, '/')) return false;
  if (!Number.isInteger(mode) || !Number.isFinite(mtime)) return false;
  if (type === 'file') return content instanceof Uint8Array;
  return type === 'symlink' ? typeof target === 'string' : type === 'directory';
}

function importEntry(tree: FileTree, entry: FileEntry): void {
  const { path, type, mode } = entry;
  const parent = dirname(path);
  if (!tree.lstat(parent)) tree.mkdir(parent, { recursive: true });
  if (tree.realpath(parent) !== parent) throw new FileError('ENOTDIR', path);

  const oldType = tree.lstat(path)?.type;
  if (oldType) {
    const onlyOneIsDirectory = (oldType === 'directory') !== (type === 'directory');
    if (onlyOneIsDirectory) throw new FileError('EEXIST', path);
    if (oldType === 'symlink' || type === 'symlink') tree.remove(path);
  }

  if (type === 'file') tree.writeFile(path, entry.content!, { mode });
  else if (type === 'symlink') tree.symlink(entry.target!, path);
  else if (oldType) tree.chmod(path, mode);
  else tree.mkdir(path, { mode });
  tree.utimes(path, entry.mtime, { follow: false });
}

/**
 * Adds untrusted entries, in any order: all of them, or none and a FileError. Missing parents are created and existing
 * files are replaced. Nothing is written through a symbolic link.
 */
export function importEntries(tree: FileTree, entries: readonly FileEntry[]): void {
  const seen = new Set<string>();
  tree.batch(() => {
    for (const entry of entries) {
      if (!entry || !isValid(entry)) throw new FileError('EINVAL', String(entry?.path));
      const { path, type } = entry;
      if (seen.has(path) && type !== 'directory') throw new FileError('EEXIST', path);
      seen.add(path);
      importEntry(tree, entry);
    }
  });
}
