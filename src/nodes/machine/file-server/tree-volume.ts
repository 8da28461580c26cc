// The file operations behind a bind mount of the terminal's `docker`. A node mounts this volume over the 9P protocol
// (session.ts), so "the client" is that node's Linux kernel.
//
// The source is the mounted file or directory of the terminal's FileTree. The volume's root is an extra directory that
// has it as the entry "source", and the container gets only that entry. The source is identified by its path, so the
// editor can replace it. tree-inodes.ts handles the changes that the terminal makes while files are in use.
//
// Invariant: the client reaches only the source, the files below it, and files that it was using when the terminal
// moved them elsewhere. No symbolic link is followed here: the kernel resolves links, inside the container.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Attributes } from './records.ts';
import type { SessionVolume } from './session.ts';
import { childPath, decodeName, type Owner, pathOf, type TreeFile } from './tree-file.ts';
import { sourceName, TreeInodes, type TreeVolumeOptions } from './tree-inodes.ts';
import { blockSize, fileTypes, type Inode } from './volume.ts';
import { FileError } from './wire.ts';

export class TreeVolume implements SessionVolume {
  readonly root: TreeFile;
  /** A nominal figure for the free inodes in statfs(2). */
  readonly freeRecords = 2 ** 16;
  /** The clock for the leases of file locks stands still, so they never expire. */
  readonly leaseTime = () => 0;
  readonly now: () => number;
  readonly close: () => void;
  readonly #tree: FileTree;
  readonly #source: string;
  readonly #inodes: TreeInodes;

  constructor(tree: FileTree, source: string, options: TreeVolumeOptions) {
    this.#tree = tree;
    this.#source = tree.realpath(source);
    this.#inodes = new TreeInodes(tree, this.#source, options);
    this.now = options.now;
    this.root = this.#inodes.root;
    this.close = tree.subscribe((paths) => this.#inodes.onTreeChange(paths));
  }

  get capacity(): number {
    return this.#tree.usage().capacity;
  }

  get freeBlocks(): number {
    return Math.max(0, Math.floor((this.capacity - this.#tree.usage().bytes) / blockSize));
  }

  lookup(directory: TreeFile, name: string): TreeFile | undefined {
    const stale = this.#inodes.staleNames.get(directory, name);
    if (stale) return stale;
    if (directory !== this.root) return this.#inodes.at(this.#entryPath(directory, name));
    // A link that has replaced the source counts as missing, because the node would resolve it among its own files.
    const isSource = name === sourceName && this.#tree.lstat(this.#source)?.type !== 'symlink';
    return isSource ? this.#inodes.at(this.#source) : undefined;
  }

  /** `target` is set for a symbolic link. */
  create(directory: TreeFile, name: string, { mode, uid, gid }: Owner & { mode: number }, target?: Uint8Array) {
    const path = this.#entryPath(directory, name);
    if (this.#tree.lstat(path)) throw new FileError('EEXIST');
    this.#inodes.changeForClient(() => {
      if (target) this.#tree.symlink(decodeName(target), path);
      else if ((mode & fileTypes.mask) === fileTypes.directory) this.#tree.mkdir(path, { mode });
      else if ((mode & fileTypes.mask) === fileTypes.regular) this.#tree.writeFile(path, '', { mode });
      else throw new FileError('EPERM');
    });
    return Object.assign(this.#inodes.created(path), { uid, gid });
  }

  link(directory: TreeFile, name: string, file: TreeFile): void {
    if (this.#isDeleted(file)) throw new FileError('ENOENT');
    this.#inodes.changeForClient(() => this.#tree.link(pathOf(file), this.#entryPath(directory, name)));
  }

  unlink(directory: TreeFile, name: string): void {
    const path = this.#entryPath(directory, name);
    this.#inodes.removeForClient(path, () => this.#tree.remove(path));
  }

  rename(from: TreeFile, oldName: string, to: TreeFile, newName: string): void {
    // No container reaches the root, so this is the node freeing a stale name (tree-inodes.ts).
    if (to === this.root) {
      this.#inodes.staleNames.move(from, oldName, to, newName);
      return;
    }
    const oldPath = this.#entryPath(from, oldName);
    const newPath = this.#entryPath(to, newName);
    if (oldPath === newPath) return;
    this.#inodes.removeForClient(newPath, () => this.#tree.rename(oldPath, newPath));
    this.#inodes.renamed(oldPath, newPath);
  }

  async read(file: TreeFile, offset: number, length: number): Promise<Uint8Array> {
    const path = pathOf(file);
    const content = file.type === 'symlink' ? toBytes(file.tree.readlink(path)) : file.tree.readFile(path);
    return content.subarray(offset, offset + length);
  }

  write(file: TreeFile, offset: number, data: Uint8Array): number {
    if (file.type !== 'file') throw new FileError('EINVAL');
    if (file.isRefused) throw new FileError('ENOSPC');
    // Unlike a rewrite, an append neither copies the file nor puts its previous version in the user's trash.
    if (offset === file.size) this.#inodes.changeForClient(() => file.tree.appendFile(pathOf(file), data));
    else this.#rewrite(file, Math.max(file.size, offset + data.length), (content) => content.set(data, offset));
    return data.length;
  }

  update(file: TreeFile, { mode, size, mtime, uid = file.uid, gid = file.gid }: Partial<Attributes>): void {
    if (size !== undefined && size !== file.size) this.#rewrite(file, size);
    this.#inodes.changeForClient(() => {
      if (mode !== undefined && file.type !== 'symlink') file.tree.chmod(pathOf(file), mode);
      if (mtime !== undefined) file.tree.utimes(pathOf(file), mtime, { follow: false });
    });
    Object.assign(file, { uid, gid });
  }

  hold = (file: Inode) => void file.holders++;
  release = (file: Inode) => {
    if (--file.holders === 0) this.#inodes.staleNames.forget(file);
  };
  /** The tree stores its changes in the background. */
  commit = async () => {};
  sync = async (inode: Inode) => {
    const { isRefused, path } = inode as TreeFile;
    if (isRefused) throw new FileError('ENOSPC');
    await this.#tree.sync([path]);
  };

  /** Replaces the content with a copy of `size` bytes, which `change` may edit first. */
  #rewrite(file: TreeFile, size: number, change?: (content: Uint8Array) => void): void {
    if (file.type !== 'file') throw new FileError('EINVAL');
    if (size > this.capacity) throw new FileError('ENOSPC');
    const content = new Uint8Array(size);
    content.set(file.tree.readFile(pathOf(file)).subarray(0, size));
    change?.(content);
    this.#inodes.changeForClient(() => file.tree.writeFile(file.path, content));
  }

  /** The path of an entry, in a directory that is part of the terminal's tree. */
  #entryPath(directory: TreeFile, name: string): string {
    if (directory === this.root) throw new FileError('EPERM');
    if (!directory.entries) throw new FileError('ENOTDIR');
    if (this.#isDeleted(directory)) throw new FileError('ENOENT');
    return childPath(directory, name);
  }

  #isDeleted(file: TreeFile): boolean {
    return file.tree !== this.#tree;
  }
}
