// A synchronous POSIX file system in memory. Paths are absolute. An operation that throws changes nothing.

import { sameBytes, toBytes } from '../lib/encoding/bytes.ts';
import { append } from './append.ts';
import { FileError, type Stats } from './file-system.ts';
import { directory, type Inode, type InodeTable } from './inode-table.ts';
import { basename, trimSlashes } from './path.ts';
import { checkPath, resolve, targetOf } from './resolve.ts';
import { TrashView } from './trash-view.ts';
import { Volume, type VolumeOptions } from './volume.ts';

/** While a file is being typed in, the trash gets one version per this many ms. */
const typingInterval = 5 * 60_000;
const permissionBits = 0o7777;

// The values of `follow`, which applies to a symbolic link in the last component of a path.
const followLink = true;
const stopAtLink = false;

/** As in POSIX, the root, "." and ".." cannot be removed or renamed. */
function checkMovable(path: string): void {
  if (['/', '.', '..'].includes(basename(path))) throw new FileError('EINVAL', path);
}

export class FileTree {
  readonly trash: TrashView;
  readonly #volume: Volume;
  /** For content that was typed: when its run of edits began. */
  readonly #typedSince = new WeakMap<Uint8Array, number>();

  constructor(options: VolumeOptions | Volume = {}) {
    this.#volume = options instanceof Volume ? options : new Volume(options);
    this.trash = new TrashView(this, this.#volume);
  }

  /** Undefined if the path does not resolve, for whatever reason; `realpath` throws the reason. */
  stat(path: string): Stats | undefined {
    return this.#stat(path, followLink);
  }

  lstat(path: string): Stats | undefined {
    return this.#stat(path, path.endsWith('/'));
  }

  realpath(path: string): string {
    return this.#existing(path, followLink)[0];
  }

  /** One of the paths of an inode, unless it has been deleted. */
  pathOf(ino: number): string | undefined {
    const [path] = this.#table.links(ino);
    return path;
  }

  /** The same array until the content changes. Callers must not modify it or transfer its buffer. */
  readFile(path: string): Uint8Array {
    const [, inode] = this.#existing(path, followLink);
    if (inode.type === 'directory') throw new FileError('EISDIR', path);
    return inode.content;
  }

  /** `mode` also applies to an existing file. With `typing`, only some writes keep a version in the trash. */
  writeFile(
    path: string,
    data: string | Uint8Array,
    options: { mode?: number; parents?: boolean; typing?: boolean } = {},
  ): void {
    this.#volume.change(path, () => {
      const [real, old] = this.#writable(path, options.parents);
      const content = typeof data === 'string' ? toBytes(data) : new Uint8Array(data);
      const mode = (options.mode ?? old?.mode ?? 0o644) & permissionBits;
      const mtime = this.#volume.now();
      this.#volume.refused.delete(real);
      if (!old) return this.#create(real, 'file', mode, content);
      if (sameBytes(old.content, content)) return this.#table.update({ ...old, mode, mtime });
      const since = this.#typedSince.get(old.content) ?? -Infinity;
      const keepsHalfOfLength = content.length >= old.content.length >> 1;
      const isSameRun = options.typing && mtime - since < typingInterval && keepsHalfOfLength;
      if (!isSameRun) this.#volume.discard(real, old, 'overwritten');
      if (options.typing) this.#typedSince.set(content, isSameRun ? since : mtime);
      this.#table.update({ ...old, mode, mtime, content, version: this.#volume.newId() });
    });
    if (options.typing) this.#volume.onTyped();
  }

  appendFile(path: string, data: string | Uint8Array): void {
    this.#volume.change(path, () => {
      const [real, old] = this.#writable(path);
      if (!old) return this.#create(real, 'file', 0o644, new Uint8Array(toBytes(data)));
      if (data.length === 0) return;
      const content = append(old.content, toBytes(data));
      this.#table.update({ ...old, content, mtime: this.#volume.now(), version: this.#volume.newId() });
    });
  }

  /** Sorted names. */
  readdir(path: string): string[] {
    const [real, inode] = this.#existing(path, followLink);
    if (inode.type !== 'directory') throw new FileError('ENOTDIR', path);
    return [...this.#table.children(real)].map(basename).sort();
  }

  /** The canonical paths below `path`, each directory before its entries. Links below it are not followed. */
  walk(path: string): [path: string, stats: Stats][] {
    const paths = this.#table.subtree(this.realpath(path)).slice(1);
    return paths.map((each) => [each, this.#statsOf(this.#table.get(each)!)]);
  }

  mkdir(path: string, { recursive = false, mode = 0o755 }: { recursive?: boolean; mode?: number } = {}): void {
    this.#volume.change(path, () => {
      const [real, inode] = this.#resolve(trimSlashes(path), stopAtLink, recursive);
      if (!inode) this.#createDirectory(real, mode & permissionBits);
      else if (!recursive || this.stat(real)?.type !== 'directory') throw new FileError('EEXIST', path);
    });
  }

  /** Removes a file, a link or an empty directory, like remove(3). */
  remove(path: string, options: { recursive?: boolean } = {}): void {
    this.#volume.change(path, () => {
      const [real] = this.#existing(path, stopAtLink);
      checkMovable(path);
      if (!options.recursive && this.#table.children(real).size > 0) throw new FileError('ENOTEMPTY', path);
      for (const each of this.#table.subtree(real)) {
        this.#volume.discard(each, this.#table.get(each)!, 'deleted');
        this.#volume.unlink(each);
      }
    });
  }

  rename(from: string, to: string): void {
    this.#volume.change(to, () => {
      this.#resolve(from, stopAtLink);
      const [target, old] = this.#resolve(to, stopAtLink);
      const [source, inode] = this.#existing(from, stopAtLink);
      checkMovable(from);
      checkMovable(to);
      if (inode.ino === old?.ino) return;
      if (target.startsWith(`${source}/`)) throw new FileError('EINVAL', to);
      if (source.startsWith(`${target}/`)) throw new FileError('ENOTEMPTY', to);
      if (inode.type !== 'directory') {
        if (to.endsWith('/')) throw new FileError('ENOTDIR', to);
        if (old?.type === 'directory') throw new FileError('EISDIR', to);
      } else if (old && old.type !== 'directory') throw new FileError('ENOTDIR', to);
      if (this.#table.children(target).size > 0) throw new FileError('ENOTEMPTY', to);
      if (old && !sameBytes(old.content, inode.content)) this.#volume.discard(target, old, 'overwritten');
      for (const each of this.#table.subtree(source)) {
        const moved = target + each.slice(source.length);
        checkPath(moved);
        this.#volume.unlink(moved);
        this.#table.set(moved, this.#table.get(each));
        this.#volume.unlink(each);
      }
    });
  }

  symlink(target: string, path: string): void {
    checkPath(target);
    this.#volume.change(path, () => this.#create(this.#resolveUnused(path), 'symlink', 0o777, toBytes(target)));
  }

  readlink(path: string): string {
    const [, inode] = this.#existing(path, path.endsWith('/'));
    if (inode.type !== 'symlink') throw new FileError('EINVAL', path);
    return targetOf(inode);
  }

  link(existing: string, path: string): void {
    this.#volume.change(path, () => {
      const [, inode] = this.#existing(existing, stopAtLink);
      const real = this.#resolveUnused(path);
      if (inode.type === 'directory') throw new FileError('EPERM', existing);
      this.#table.set(real, inode);
    });
  }

  chmod(path: string, mode: number): void {
    this.#volume.change(path, () =>
      this.#table.update({ ...this.#existing(path, followLink)[1], mode: mode & permissionBits }),
    );
  }

  utimes(path: string, mtime: number, { follow = true } = {}): void {
    if (Number.isNaN(new Date(mtime).getTime())) throw new FileError('EINVAL', path);
    this.#volume.change(path, () => this.#table.update({ ...this.#existing(path, follow)[1], mtime }));
  }

  /** Runs synchronous operations with one notification. `work` must let their errors through, which undo them all. */
  batch(work: () => void): void {
    this.#volume.change('/', work);
  }

  /**
   * Resolves when all earlier changes are stored, which also happens without it. Rejects with ENOSPC if a change (to
   * one of `paths`, if given) was refused and undone, and with EIO if the store is unusable, which undoes nothing.
   */
  sync(paths?: readonly string[]): Promise<void> {
    return this.#volume.sync(paths?.map((path) => this.#tryResolve(path, followLink)?.[0] ?? path));
  }

  /** Whether the store refused the last change to this canonical path, which was therefore undone. */
  wasRefused(path: string): boolean {
    return this.#volume.refused.has(path);
  }

  /** Until released, the store keeps the file's current content. `abort` also puts that content back in memory. */
  hold(path: string): { release(): void; abort(): void } {
    return this.#volume.hold(this.#writable(path)[0]);
  }

  /**
   * Reports changed paths synchronously, including rollbacks and other tabs' changes; none if only the trash changed.
   */
  subscribe(listener: (paths: readonly string[]) => void): () => void {
    this.#volume.listeners.add(listener);
    return () => this.#volume.listeners.delete(listener);
  }

  /** Reports each change that does not fit or cannot be stored. The cause of ENOSPC is a sentence about the limit. */
  onError(listener: (error: FileError) => void): () => void {
    this.#volume.errorListeners.add(listener);
    return () => this.#volume.errorListeners.delete(listener);
  }

  usage(): { bytes: number; files: number; capacity: number } {
    return { bytes: this.#table.bytes, files: this.#table.files, capacity: this.#volume.capacity };
  }

  get #table(): InodeTable {
    return this.#volume.table;
  }

  #resolve(path: string, follow: boolean, parents = false) {
    const createParent = parents ? (parent: string) => this.#createDirectory(parent) : undefined;
    return resolve(this.#table, path, follow, createParent);
  }

  #tryResolve(path: string, follow: boolean) {
    try {
      return this.#resolve(path, follow);
    } catch (error) {
      if (error instanceof FileError) return undefined;
      throw error;
    }
  }

  #existing(path: string, follow: boolean): [string, Inode] {
    const [real, inode] = this.#resolve(path, follow);
    if (!inode) throw new FileError('ENOENT', path);
    return [real, inode];
  }

  #resolveUnused(path: string): string {
    const [real, inode] = this.#resolve(path, stopAtLink);
    if (inode || path.endsWith('/')) throw new FileError(inode ? 'EEXIST' : 'ENOENT', path);
    return real;
  }

  #writable(path: string, parents = false) {
    const found = this.#resolve(path, followLink, parents);
    if (found[1]?.type === 'directory' || path.endsWith('/')) throw new FileError('EISDIR', path);
    return found;
  }

  #create(path: string, type: Inode['type'], mode: number, content: Uint8Array): void {
    const ino = this.#volume.newId();
    this.#table.set(path, { type, mode, mtime: this.#volume.now(), ino, version: ino, content });
  }

  #createDirectory(path: string, mode?: number): void {
    this.#table.set(path, directory(this.#volume.newId(), this.#volume.now(), mode));
  }

  #stat(path: string, follow: boolean): Stats | undefined {
    const inode = this.#tryResolve(path, follow)?.[1];
    return inode && this.#statsOf(inode);
  }

  #statsOf({ type, mode, mtime, ino, content }: Inode): Stats {
    return { type, size: content.length, mode, mtime, ino, nlink: this.#table.links(ino).size };
  }
}
