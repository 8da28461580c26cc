// The host-side file tree behind the guest's 9p mount at `sharedRoot`.
// Unpacking here costs no guest time or memory, because the guest reads on demand. Unpacked files never change, and
// only the guest removes them, so its caches stay valid.

import { type ParsedTarEntryWithData, type TarHeader, unpackTar } from 'modern-tar';

/** Where the guest sees the tree (images/node/start.sh mounts it). */
export const sharedRoot = '/var/lib/layers';

/** The part of v86's in-memory file system that this needs; inodes are known by their index, 0 is the root. */
export interface EmulatedFileSystem {
  readonly inodes: Inode[];
  /** Index of an entry of a directory; -1 if there is none. */
  Search(directory: number, name: string): number;
  CreateDirectory(name: string, directory: number): number;
  CreateFile(name: string, directory: number): number;
  CreateSymlink(name: string, directory: number, target: string): number;
  CreateNode(name: string, directory: number, major: number, minor: number): number;
  /** 0, or a negative errno. */
  Link(directory: number, inode: number, name: string): number;
  Unlink(directory: number, name: string): number;
  /** Empties a directory. */
  RecursiveDelete(path: string): void;
  Rename(directory: number, name: string, newDirectory: number, newName: string): Promise<number>;
  set_data(inode: number, bytes: Uint8Array): Promise<void>;
}

interface Inode {
  mode: number;
  uid: number;
  gid: number;
  size: number;
  mtime: number;
  /** The target of a symbolic link. */
  symlink: string;
}

const formats = { directory: 0o040000, file: 0o100000, symlink: 0o120000, character: 0o020000, fifo: 0o010000 };
const formatMask = 0o170000;
const permissionBits = 0o7777;
const defaultMode = 0o755;
const rootInode = 0;
/** Linux's limit for one path. */
const maxSymlinks = 40;
const whiteout = '.wh.';
const opaqueWhiteout = '.wh..wh..opq';

export class SharedFiles {
  private readonly files: EmulatedFileSystem;

  constructor(files: EmulatedFileSystem) {
    this.files = files;
  }

  /**
   * Unpacks a layer, an uncompressed tar, into `${sharedRoot}/${name}` and returns that path. OCI whiteouts become
   * overlayfs ones (0/0 character devices). Does nothing and returns undefined for a layer with opaque directories,
   * which need extended attributes that this file system lacks. Rejects on a corrupt archive, leaving nothing behind.
   * Takes ownership of `archive`.
   */
  async unpack(name: string, archive: Uint8Array<ArrayBuffer>): Promise<string | undefined> {
    const entries = await unpackTar(archive, { strict: true });
    if (entries.some(({ header }) => baseName(header.name) === opaqueWhiteout)) return undefined;
    const partial = `${baseName(name)}.partial`;
    const root = this.makeDirectory(rootInode, partial);
    try {
      for (const entry of entries) await this.add(root, entry);
    } catch (error) {
      this.files.RecursiveDelete(partial);
      this.files.Unlink(rootInode, partial);
      throw error;
    }
    const parent = this.directoryAt(rootInode, segments(name).slice(0, -1));
    await this.files.Rename(rootInode, partial, parent, baseName(name));
    return `${sharedRoot}/${name}`;
  }

  private async add(root: number, { header, data }: ParsedTarEntryWithData): Promise<void> {
    const path = segments(header.name);
    const name = path.pop();
    if (name === undefined) {
      this.setAttributes(root, formats.directory, header);
      return;
    }
    const directory = this.directoryAt(root, path);
    if (name.startsWith(whiteout)) {
      const node = this.files.CreateNode(name.slice(whiteout.length), directory, 0, 0);
      this.setAttributes(node, formats.character, { ...header, mode: 0 });
      return;
    }
    const present = this.files.Search(directory, name);
    if (present >= 0) {
      if (header.type === 'directory' && this.isDirectory(present)) {
        this.setAttributes(present, formats.directory, header);
        return;
      }
      if (this.files.Unlink(directory, name) < 0) throw new Error(`${header.name}: a directory is in the way`);
    }
    switch (header.type ?? 'file') {
      case 'directory':
        this.setAttributes(this.makeDirectory(directory, name), formats.directory, header);
        break;
      case 'symlink':
        this.setAttributes(this.files.CreateSymlink(name, directory, header.linkname ?? ''), formats.symlink, header);
        break;
      case 'link':
        this.files.Link(directory, this.find(root, segments(header.linkname ?? '')), name);
        break;
      case 'fifo':
        this.setAttributes(this.files.CreateNode(name, directory, 0, 0), formats.fifo, header);
        break;
      case 'file': {
        const file = this.files.CreateFile(name, directory);
        const bytes = data ?? new Uint8Array();
        await this.files.set_data(file, bytes);
        this.setAttributes(file, formats.file, header);
        this.inode(file).size = bytes.length;
        break;
      }
      default: // The container runtime creates device nodes.
    }
  }

  private setAttributes(index: number, format: number, { mode, uid, gid, mtime }: Partial<TarHeader>): void {
    const inode = this.inode(index);
    inode.mode = format | ((mode ?? defaultMode) & permissionBits);
    inode.uid = uid ?? 0;
    inode.gid = gid ?? 0;
    if (mtime) inode.mtime = Math.floor(mtime.getTime() / 1000);
  }

  private makeDirectory(parent: number, name: string): number {
    const created = this.files.CreateDirectory(name, parent);
    this.setAttributes(created, formats.directory, {});
    return created;
  }

  /**
   * The directory at a path below `root`, created if it is missing. Symbolic links are followed as after a chroot to
   * `root`.
   */
  private directoryAt(root: number, path: string[]): number {
    const remaining = [...path];
    const ancestors: number[] = [];
    let links = 0;
    for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
      if (name === '..') ancestors.pop();
      if (['', '.', '..'].includes(name)) continue;
      const parent = ancestors.at(-1) ?? root;
      const next = this.files.Search(parent, name);
      if (next < 0 || this.isDirectory(next)) {
        ancestors.push(next < 0 ? this.makeDirectory(parent, name) : next);
        continue;
      }
      const { symlink } = this.inode(next);
      if (!symlink) throw new Error(`${path.join('/')}: ${name} is not a directory`);
      if (++links > maxSymlinks) throw new Error(`${path.join('/')}: too many levels of symbolic links`);
      if (symlink.startsWith('/')) ancestors.length = 0;
      remaining.unshift(...symlink.split('/'));
    }
    return ancestors.at(-1) ?? root;
  }

  private find(root: number, path: string[]): number {
    const found = this.files.Search(this.directoryAt(root, path.slice(0, -1)), path.at(-1) ?? '');
    if (found < 0) throw new Error(`hard link to ${path.join('/')}, which is not there`);
    return found;
  }

  private inode(index: number): Inode {
    const inode = this.files.inodes[index];
    if (!inode) throw new Error(`no inode ${index}`);
    return inode;
  }

  private isDirectory(index: number): boolean {
    return (this.inode(index).mode & formatMask) === formats.directory;
  }
}

/** Splits an entry name, which may start with "/" or "./". Throws if it contains "..". */
function segments(name: string): string[] {
  const parts = name.split('/').filter((part) => part !== '' && part !== '.');
  if (parts.includes('..')) throw new Error(`${name}: leaves the layer`);
  return parts;
}

const baseName = (name: string) => name.split('/').findLast((part) => part !== '') ?? '';
