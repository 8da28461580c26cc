// Presents one file or directory of the terminal's FileTree as a volume, whose root has it as the entry "source".
// A file is identified by its path, so the editor can replace it. The tree stores no owners, so this object
// holds them in memory.
//
// Invariant: only paths at or below the source are used, and never through a symbolic link. The guest kernel resolves
// links, inside the container.

import type { Stats } from '../../files/file-system.ts';
import { FileTree } from '../../files/file-tree.ts';
import { dirname, isWithin } from '../../files/path.ts';
import { byteString, bytesOfBinary, toBytes } from '../../lib/encoding/bytes.ts';
import { attempt } from '../../lib/errors.ts';
import { getOrInsert } from '../../lib/maps.ts';
import type { Attributes } from './records.ts';
import type { SessionVolume } from './session.ts';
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

interface TreeFile extends Inode {
  /** A file that was deleted while it was open moves to a tree of its own. */
  tree: FileTree;
  path: string;
  type: Stats['type'];
  /** When an entry last changed, which the tree does not record. Watchers and Python's imports depend on it. */
  changed: number;
}

/** Throws if the path now leads through a link, or to a file of another type. */
function statsOf({ tree, path, type }: TreeFile): Stats {
  const stats = tree.lstat(path);
  if (stats?.type !== type || tree.realpath(dirname(path)) !== dirname(path)) throw new FileError('ENOENT');
  return stats;
}

/** Throws like `statsOf` if the path is no longer valid. */
function pathOf(file: TreeFile): string {
  statsOf(file);
  return file.path;
}

export class TreeVolume implements SessionVolume {
  readonly root: TreeFile;
  readonly freeRecords = 2 ** 16;
  readonly leaseTime = () => 0;
  readonly now: () => number;
  readonly close: () => void;
  readonly #tree: FileTree;
  readonly #source: string;
  readonly #owner: Owner;
  readonly #files = new Map<string, TreeFile>();
  #lastIno = 0;

  /** `owner` owns every file that was not created through this volume. */
  constructor(tree: FileTree, source: string, owner: Owner, now: () => number) {
    this.#tree = tree;
    this.#source = tree.realpath(source);
    this.#owner = owner;
    this.now = now;
    this.root = this.#newFile(new FileTree(), '/', 'directory');
    this.close = tree.subscribe((paths) => {
      for (const path of paths) {
        const directory = this.#files.get(dirname(path));
        if (directory) directory.changed = now();
      }
    });
  }

  get capacity(): number {
    return this.#tree.usage().capacity;
  }

  get freeBlocks(): number {
    return Math.max(0, Math.floor((this.capacity - this.#tree.usage().bytes) / blockSize));
  }

  lookup(directory: TreeFile, name: string): TreeFile | undefined {
    if (directory !== this.root) return this.#file(this.#child(directory, name));
    // If a link has replaced the source, the node would resolve it among its own files.
    return name === 'source' && this.#tree.lstat(this.#source)?.type !== 'symlink'
      ? this.#file(this.#source)
      : undefined;
  }

  create(directory: TreeFile, name: string, { mode, uid, gid }: Owner & { mode: number }, target?: Uint8Array) {
    const path = this.#child(directory, name);
    if (this.#tree.lstat(path)) throw new FileError('EEXIST');
    if (target) this.#tree.symlink(decode(target), path);
    else if ((mode & fileTypes.mask) === fileTypes.directory) this.#tree.mkdir(path, { mode });
    else if ((mode & fileTypes.mask) === fileTypes.regular) this.#tree.writeFile(path, '', { mode });
    else throw new FileError('EPERM');
    this.#files.delete(path);
    return Object.assign(this.#file(path) as TreeFile, { uid, gid });
  }

  link(directory: TreeFile, name: string, file: TreeFile): void {
    if (file.tree !== this.#tree) throw new FileError('ENOENT');
    this.#tree.link(pathOf(file), this.#child(directory, name));
  }

  unlink(directory: TreeFile, name: string): void {
    const path = this.#child(directory, name);
    this.#replacing(path, () => this.#tree.remove(path));
  }

  rename(from: TreeFile, oldName: string, to: TreeFile, newName: string): void {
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
    // An append neither copies the file nor puts a version in the trash.
    if (offset === file.size) file.tree.appendFile(pathOf(file), data);
    else this.#rewrite(file, Math.max(file.size, offset + data.length), (content) => content.set(data, offset));
    return data.length;
  }

  update(file: TreeFile, { mode, size, mtime, uid = file.uid, gid = file.gid }: Partial<Attributes>): void {
    if (size !== undefined && size !== file.size) this.#rewrite(file, size);
    if (mode !== undefined && file.type !== 'symlink') file.tree.chmod(pathOf(file), mode);
    if (mtime !== undefined) file.tree.utimes(pathOf(file), mtime, { follow: false });
    Object.assign(file, { uid, gid });
  }

  hold = (file: Inode) => void file.holders++;
  release = (file: Inode) => void file.holders--;
  /** The tree stores its changes in the background. */
  commit = async () => {};
  sync = (file: Inode) => this.#tree.sync([(file as TreeFile).path]);

  #rewrite(file: TreeFile, size: number, change?: (content: Uint8Array) => void): void {
    if (file.type !== 'file') throw new FileError('EINVAL');
    if (size > this.capacity) throw new FileError('ENOSPC');
    const content = new Uint8Array(size);
    content.set(file.tree.readFile(pathOf(file)).subarray(0, size));
    change?.(content);
    file.tree.writeFile(file.path, content);
  }

  /** Runs `change`, which removes the file at `path`. */
  #replacing(path: string, change: () => void): void {
    const file = this.#file(path);
    const content = file?.holders && file.type === 'file' ? this.#tree.readFile(path) : undefined;
    change();
    this.#files.delete(path);
    if (!file) return;
    Object.assign(file, { tree: new FileTree(), path: '/deleted' });
    if (content) file.tree.writeFile(file.path, content);
  }

  #child(directory: TreeFile, name: string): string {
    if (directory === this.root) throw new FileError('EPERM');
    if (!directory.entries) throw new FileError('ENOTDIR');
    if (invalidName.test(name)) throw new FileError('EINVAL');
    return `${pathOf(directory).replace(/\/$/, '')}/${decode(bytesOfBinary(name))}`;
  }

  #file(path: string): TreeFile | undefined {
    const type = this.#tree.lstat(path)?.type;
    if (this.#files.get(path)?.type !== type) this.#files.delete(path);
    return type && getOrInsert(this.#files, path, () => this.#newFile(this.#tree, path, type));
  }

  #newFile(tree: FileTree, path: string, type: Stats['type']): TreeFile {
    const list = () =>
      file.tree.readdir(pathOf(file)).map((text): [string, { slot: number; inode: TreeFile }] => {
        const name = byteString(toBytes(text));
        const inode = this.lookup(file, name) as TreeFile;
        return [name, { slot: inode.ino, inode }];
      });
    const file: TreeFile = {
      ...{ ...this.#owner, tree, path, type, ino: ++this.#lastIno, rdev: 0, links: 1, holders: 0, changed: 0 },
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
    return file;
  }
}
