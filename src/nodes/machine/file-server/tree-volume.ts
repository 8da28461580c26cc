// Presents one file or directory of the terminal's FileTree as a volume, whose root has it as the entry "source".
// The source is identified by its path, so the editor can replace it. The tree stores no owners, so this object
// holds them in memory.
//
// Invariant: only the source is used, with what is below it or was in use when the terminal moved it elsewhere, and
// never through a symbolic link. The guest kernel resolves links, inside the container.

import type { Stats } from '../../../base/files/file-system.ts';
import { FileTree } from '../../../base/files/file-tree.ts';
import { basename, dirname, isWithin } from '../../../base/files/path.ts';
import { byteString, bytesOfBinary, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { Attributes } from './records.ts';
import type { SessionVolume } from './session.ts';
import { type Invalidation, StaleNames } from './stale-names.ts';
import { detach, isDisplaced, isModified, pathOf, recordState, statsOf, type TreeFile } from './tree-file.ts';
import { blockSize, fileTypes, type Inode } from './volume.ts';
import { FileError } from './wire.ts';

type Owner = Pick<Attributes, 'uid' | 'gid'>;

const typeBits = { file: fileTypes.regular, directory: fileTypes.directory, symlink: fileTypes.symlink };

/** Empty, "." or "..", or containing a slash. */
const invalidName = /^\.{0,2}$|\//;

function decode(bytes: Uint8Array): string {
  const text = attempt(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
  if (text === undefined) throw new FileError('EINVAL');
  return text;
}

const clientName = (name: string) => byteString(toBytes(name));

const sourceName = 'source';

export interface TreeVolumeOptions {
  /** Owns every file that was not created through this volume. */
  owner: Owner;
  now(): number;
  /** The client caches contents and attributes too, for as long as it knows a file. */
  cached?: boolean | undefined;
  /** Called during someone else's change to files that the client holds. */
  invalidate(invalidations: Invalidation[]): void;
}

export class TreeVolume implements SessionVolume {
  readonly root: TreeFile;
  readonly freeRecords = 2 ** 16;
  readonly leaseTime = () => 0;
  readonly now: () => number;
  readonly close: () => void;
  readonly #tree: FileTree;
  readonly #source: string;
  /** The source without a trailing slash: empty for the root directory. */
  readonly #prefix: string;
  readonly #options: TreeVolumeOptions;
  readonly #files = new Map<string, TreeFile>();
  readonly #staleNames = new StaleNames<TreeFile>();
  #lastIno = 0;
  #isOwnChange = false;

  constructor(tree: FileTree, source: string, options: TreeVolumeOptions) {
    this.#tree = tree;
    this.#source = tree.realpath(source);
    this.#prefix = this.#source.replace(/\/$/, '');
    this.#options = options;
    this.now = options.now;
    this.root = this.#newFile(new FileTree(), '/', 'directory');
    this.close = tree.subscribe((paths) => this.#onChange(paths));
  }

  get capacity(): number {
    return this.#tree.usage().capacity;
  }

  get freeBlocks(): number {
    return Math.max(0, Math.floor((this.capacity - this.#tree.usage().bytes) / blockSize));
  }

  lookup(directory: TreeFile, name: string): TreeFile | undefined {
    const stale = this.#staleNames.get(directory, name);
    if (stale) return stale;
    if (directory !== this.root) return this.#file(this.#child(directory, name));
    // If a link has replaced the source, the node would resolve it among its own files.
    const isSource = name === sourceName && this.#tree.lstat(this.#source)?.type !== 'symlink';
    return isSource ? this.#file(this.#source) : undefined;
  }

  create(directory: TreeFile, name: string, { mode, uid, gid }: Owner & { mode: number }, target?: Uint8Array) {
    const path = this.#child(directory, name);
    if (this.#tree.lstat(path)) throw new FileError('EEXIST');
    this.#change(() => {
      if (target) this.#tree.symlink(decode(target), path);
      else if ((mode & fileTypes.mask) === fileTypes.directory) this.#tree.mkdir(path, { mode });
      else if ((mode & fileTypes.mask) === fileTypes.regular) this.#tree.writeFile(path, '', { mode });
      else throw new FileError('EPERM');
    });
    this.#files.delete(path);
    return Object.assign(this.#file(path) as TreeFile, { uid, gid });
  }

  link(directory: TreeFile, name: string, file: TreeFile): void {
    if (file.tree !== this.#tree) throw new FileError('ENOENT');
    this.#change(() => this.#tree.link(pathOf(file), this.#child(directory, name)));
  }

  unlink(directory: TreeFile, name: string): void {
    const path = this.#child(directory, name);
    this.#replacing(path, () => this.#tree.remove(path));
  }

  rename(from: TreeFile, oldName: string, to: TreeFile, newName: string): void {
    // No container reaches the root, so this is the node following an Invalidation.
    if (to === this.root) {
      this.#staleNames.move(from, oldName, to, newName);
      return;
    }
    const source = this.#child(from, oldName);
    const target = this.#child(to, newName);
    if (source === target) return;
    this.#replacing(target, () => this.#tree.rename(source, target));
    const file = this.#files.get(source);
    if (!file) return;
    // A directory's descendants move with it.
    const candidates = file.entries ? [...this.#files.values()] : [file];
    for (const moved of candidates) {
      if (!isWithin(moved.path, source)) continue;
      this.#files.delete(moved.path);
      moved.path = target + moved.path.slice(source.length);
      this.#files.set(moved.path, moved);
    }
  }

  async read(file: TreeFile, offset: number, length: number): Promise<Uint8Array> {
    const path = pathOf(file);
    const content = file.type === 'symlink' ? toBytes(file.tree.readlink(path)) : file.tree.readFile(path);
    return content.subarray(offset, offset + length);
  }

  write(file: TreeFile, offset: number, data: Uint8Array): number {
    if (file.type !== 'file') throw new FileError('EINVAL');
    if (file.isRefused) throw new FileError('ENOSPC');
    // An append neither copies the file nor puts a version in the trash.
    if (offset === file.size) this.#change(() => file.tree.appendFile(pathOf(file), data));
    else this.#rewrite(file, Math.max(file.size, offset + data.length), (content) => content.set(data, offset));
    return data.length;
  }

  update(file: TreeFile, { mode, size, mtime, uid = file.uid, gid = file.gid }: Partial<Attributes>): void {
    if (size !== undefined && size !== file.size) this.#rewrite(file, size);
    this.#change(() => {
      if (mode !== undefined && file.type !== 'symlink') file.tree.chmod(pathOf(file), mode);
      if (mtime !== undefined) file.tree.utimes(pathOf(file), mtime, { follow: false });
    });
    Object.assign(file, { uid, gid });
  }

  hold = (file: Inode) => void file.holders++;
  release = (file: Inode) => {
    if (--file.holders === 0) this.#staleNames.forget(file);
  };
  /** The tree stores its changes in the background. */
  commit = async () => {};
  sync = async (inode: Inode) => {
    const { isRefused, path } = inode as TreeFile;
    if (isRefused) throw new FileError('ENOSPC');
    await this.#tree.sync([path]);
  };

  #rewrite(file: TreeFile, size: number, change?: (content: Uint8Array) => void): void {
    if (file.type !== 'file') throw new FileError('EINVAL');
    if (size > this.capacity) throw new FileError('ENOSPC');
    const content = new Uint8Array(size);
    content.set(file.tree.readFile(pathOf(file)).subarray(0, size));
    change?.(content);
    this.#change(() => file.tree.writeFile(file.path, content));
  }

  /** Makes a change that the client requested, and so has applied to its cache. */
  #change(change: () => void): void {
    this.#isOwnChange = true;
    try {
      change();
    } finally {
      this.#isOwnChange = false;
    }
  }

  #onChange(paths: readonly string[]): void {
    for (const path of paths) {
      const directory = this.#files.get(dirname(path));
      if (directory) directory.changed = this.now();
    }
    const files = paths.flatMap((path) => this.#files.get(path) ?? []);
    if (!this.#isOwnChange) this.#followChange(files);
    for (const file of files) recordState(file);
  }

  /** As on a local file system, a held file follows a rename and survives its deletion, and its old name is freed. */
  #followChange(files: TreeFile[]): void {
    const displaced = new Set(files.filter((file) => file.path !== this.#source && isDisplaced(file)));
    const invalidations: Invalidation[] = [];
    for (const file of files) {
      if (!file.holders || !isWithin(file.path, this.#prefix)) continue;
      const parent = this.#files.get(dirname(file.path));
      if (parent && displaced.has(parent)) continue;
      // A caching client reloads nothing, so it has to look the name up again.
      const needsLookup = displaced.has(file) || (this.#options.cached && isModified(file));
      if (parent && needsLookup) invalidations.push(this.#freeName(parent, file));
      else if (isModified(file)) invalidations.push({ path: this.#clientPath(file) });
    }
    if (invalidations.length > 0) this.#options.invalidate(invalidations);

    for (const file of displaced) this.#files.delete(file.path);
    for (const file of displaced) {
      const path = file.holders && file.known ? this.#tree.pathOf(file.known.stats.ino) : undefined;
      if (path) this.#files.set(path, Object.assign(file, { path }));
      else detach(Object.assign(file, { isRefused: this.#tree.wasRefused(file.path) }));
    }
  }

  #freeName(parent: TreeFile, file: TreeFile): Invalidation {
    this.#staleNames.add(parent, clientName(basename(file.path)), file);
    const number = ++this.#lastIno;
    if (this.#options.cached) file.ino = number;
    return { path: this.#clientPath(file), moveTo: `stale-${number}` };
  }

  #clientPath({ path }: TreeFile): string {
    return sourceName + path.slice(this.#prefix.length);
  }

  /** Runs `change`, which removes the file at `path`. */
  #replacing(path: string, change: () => void): void {
    const file = this.#file(path);
    // The change records the state of the file that takes its place.
    const known = file?.known;
    this.#change(change);
    this.#files.delete(path);
    if (file) detach(Object.assign(file, { known }));
  }

  #child(directory: TreeFile, name: string): string {
    if (directory === this.root) throw new FileError('EPERM');
    if (!directory.entries) throw new FileError('ENOTDIR');
    if (directory.tree !== this.#tree) throw new FileError('ENOENT');
    if (invalidName.test(name)) throw new FileError('EINVAL');
    return `${pathOf(directory).replace(/\/$/, '')}/${decode(bytesOfBinary(name))}`;
  }

  #file(path: string): TreeFile | undefined {
    const type = this.#tree.lstat(path)?.type;
    const existing = this.#files.get(path);
    if (existing && existing.type !== type) {
      // Only the source can be held and missing. It may come back.
      if (existing.holders) return undefined;
      this.#files.delete(path);
    }
    return type && getOrInsert(this.#files, path, () => this.#newFile(this.#tree, path, type));
  }

  #newFile(tree: FileTree, path: string, type: Stats['type']): TreeFile {
    const list = () =>
      file.tree.readdir(pathOf(file)).map((text): [string, { slot: number; inode: TreeFile }] => {
        const name = clientName(text);
        const inode = this.#file(this.#child(file, name)) as TreeFile;
        return [name, { slot: inode.ino, inode }];
      });
    const file: TreeFile = {
      ...{ ...this.#options.owner, tree, path, type, ino: ++this.#lastIno, rdev: 0, links: 1, holders: 0, changed: 0 },
      // A session only iterates over the entries, so they are read then.
      entries:
        type === 'directory' ? Object.assign(new Map(), { [Symbol.iterator]: () => list().values() }) : undefined,
      get mode() {
        return typeBits[type] | statsOf(file).mode;
      },
      get size() {
        return statsOf(file).size;
      },
      get mtime() {
        return Math.floor(Math.max(statsOf(file).mtime, file.changed));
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
}
