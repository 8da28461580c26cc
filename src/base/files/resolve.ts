// Path resolution, as in path_resolution(7).

import { FileError } from './file-system.ts';
import type { Inode, InodeTable } from './inode-table.ts';
import { dirname } from './path.ts';

const maxPathLength = 4095;
const maxSymlinks = 40;

export const targetOf = (link: Inode): string => new TextDecoder('utf-8', { ignoreBOM: true }).decode(link.content);

export function checkPath(path: string): void {
  if (path === '') throw new FileError('ENOENT', path);
  if (path.includes('\0')) throw new FileError('EINVAL', path);
  if (path.length > maxPathLength) throw new FileError('ENAMETOOLONG', path);
}

/**
 * The canonical path and its inode. Only the last component may be missing, unless `createParent` creates the others.
 * `follow` applies to a symbolic link in the last component.
 */
export function resolve(
  table: InodeTable,
  path: string,
  follow: boolean,
  createParent?: (path: string) => void,
): [path: string, inode: Inode | undefined] {
  checkPath(path);
  if (!path.startsWith('/')) throw new FileError('EINVAL', path);
  const known = table.get(path);
  if (known && known.type !== 'symlink') return [path, known];

  const componentsOf = (text: string) => text.split('/').filter(Boolean).reverse();
  const remaining = componentsOf(path);
  let current = '/';
  let symlinks = 0;
  for (let name = remaining.pop(); name !== undefined; name = remaining.pop()) {
    if (!table.get(current)) createParent?.(current);
    const parent = table.get(current);
    if (parent?.type !== 'directory') throw new FileError(parent ? 'ENOTDIR' : 'ENOENT', path);
    if (name === '.') continue;
    const prefix = current === '/' ? '' : current;
    const next = name === '..' ? dirname(current) : `${prefix}/${name}`;
    const inode = table.get(next);
    if (inode?.type === 'symlink' && (follow || remaining.length > 0)) {
      symlinks++;
      if (symlinks > maxSymlinks) throw new FileError('ELOOP', path);
      const target = targetOf(inode);
      remaining.push(...componentsOf(target));
      if (target.startsWith('/')) current = '/';
    } else current = next;
  }
  checkPath(current);
  const inode = table.get(current);
  if (inode && inode.type !== 'directory' && path.endsWith('/')) throw new FileError('ENOTDIR', path);
  return [current, inode];
}
