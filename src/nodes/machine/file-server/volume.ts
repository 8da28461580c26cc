// The file system of a shared volume. Inodes and directories are held in memory, and content is read from the disk.
// The guest kernels check permissions.
//
// Invariants: an operation fails before it changes anything; `commit` stores all changes since the last one in one
// transaction; the disk reads as zeros past the end of a file. Content is discarded last, because a large discard makes
// the disk commit early.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import * as records from './records.ts';
import { FileError } from './wire.ts';

export const blockSize = 4096;
export const fileTypes = { mask: 0o170000, directory: 0o040000, regular: 0o100000, symlink: 0o120000 };

export interface Inode extends records.Attributes {
  readonly ino: number;
  /** Directory entries that name it. */
  links: number;
  /** References of clients, which keep a deleted file usable. */
  holders: number;
  /** Set for a directory. `slot` is the entry's record. */
  readonly entries: Map<string, { slot: number; inode: Inode }> | undefined;
  parent?: Inode;
}

const headerSlot = 0;
const rootIno = 1;
/** A new file needs an inode and a directory entry. */
const recordsPerFile = 2;
export const blocksOf = (size: number) => Math.ceil(size / blockSize);

/** Empty, "." or "..", or containing a slash. */
const invalidName = /^\.{0,2}$|\//;

function inodeOf(ino: number, attributes: records.Attributes): Inode {
  const isDirectory = (attributes.mode & fileTypes.mask) === fileTypes.directory;
  return { ...attributes, ino, links: 0, holders: 0, entries: isDirectory ? new Map() : undefined };
}

function entriesOf({ entries, links }: Inode) {
  if (!entries) throw new FileError('ENOTDIR');
  if (links === 0) throw new FileError('ENOENT');
  return entries;
}

export class Volume {
  readonly root: Inode;
  /** In bytes. The PersistentVolume has it, so it is not stored. */
  capacity = 0;
  readonly #device: BlockDevice;
  readonly #clock: Clock;
  readonly #freeSlots: number[] = [];
  #slots: number;
  #usedBlocks = 0;
  #writes: Promise<void>[] = [];
  #discards: [offset: number, length: number][] = [];

  /** Reads the volume from its disk. A new disk is formatted. */
  static async open(device: BlockDevice, clock: Clock): Promise<Volume> {
    return new Volume(device, clock, await records.readRecords(device));
  }

  private constructor(device: BlockDevice, clock: Clock, stored: Awaited<ReturnType<typeof records.readRecords>>) {
    this.#device = device;
    this.#clock = clock;
    this.#slots = Math.max(stored.count, rootIno);
    const inodes = new Map([...stored.inodes].map(([ino, attributes]) => [ino, inodeOf(ino, attributes)]));
    const find = (ino: number) => {
      const inode = inodes.get(ino);
      if (!inode) throw new Error(`the volume is damaged: inode ${ino} is missing`);
      return inode;
    };
    const rootAttributes = { mode: fileTypes.directory | 0o777, uid: 0, gid: 0, rdev: 0 };
    this.root = stored.count > 0 ? find(rootIno) : this.#newInode(rootAttributes);
    this.root.links = 1;
    for (const [slot, { parent, ino, name }] of stored.entries) this.#attach(find(parent), name, find(ino), slot);
    for (let slot = stored.count - 1; slot > rootIno; slot--)
      if (!inodes.has(slot) && !stored.entries.has(slot)) this.#freeSlots.push(slot);
    for (const inode of inodes.values()) {
      this.#usedBlocks += blocksOf(inode.size);
      // It may have been deleted while it was open.
      this.#collect(inode);
    }
  }

  get freeBlocks(): number {
    return Math.max(0, Math.floor(this.capacity / blockSize) - this.#usedBlocks);
  }

  get freeRecords(): number {
    return records.maxRecords - this.#slots + this.#freeSlots.length;
  }

  lookup(directory: Inode, name: string): Inode | undefined {
    return entriesOf(directory).get(name)?.inode;
  }

  /** `content` is the target of a symbolic link. */
  create(
    directory: Inode,
    name: string,
    { mode, uid, gid, rdev }: Pick<Inode, 'mode' | 'uid' | 'gid' | 'rdev'>,
    content?: Uint8Array,
  ): Inode {
    this.#checkNewName(directory, name);
    if (this.freeRecords < recordsPerFile || (content && this.freeBlocks === 0)) throw new FileError('ENOSPC');
    const inode = this.#newInode({ mode, uid, gid, rdev });
    if (content) this.write(inode, 0, content);
    this.#addEntry(directory, name, inode);
    return inode;
  }

  link(directory: Inode, name: string, inode: Inode): void {
    this.#checkNewName(directory, name);
    if (inode.entries) throw new FileError('EPERM');
    if (inode.links === 0) throw new FileError('ENOENT');
    if (this.freeRecords === 0) throw new FileError('ENOSPC');
    this.#addEntry(directory, name, inode);
  }

  unlink(directory: Inode, name: string, isDirectory: boolean): void {
    const inode = this.lookup(directory, name);
    if (!inode) throw new FileError('ENOENT');
    if (isDirectory !== Boolean(inode.entries)) throw new FileError(isDirectory ? 'ENOTDIR' : 'EISDIR');
    if (inode.entries?.size) throw new FileError('ENOTEMPTY');
    this.#removeEntry(directory, name);
    this.#collect(inode);
  }

  rename(from: Inode, oldName: string, to: Inode, newName: string): void {
    const inode = this.lookup(from, oldName);
    const replaced = this.lookup(to, newName);
    if (!inode) throw new FileError('ENOENT');
    if (inode === replaced) return;
    for (let above: Inode | undefined = to; above; above = above.parent)
      if (above === inode) throw new FileError('EINVAL');
    if (replaced) this.unlink(to, newName, Boolean(inode.entries));
    else this.#checkNewName(to, newName);
    this.#removeEntry(from, oldName);
    this.#addEntry(to, newName, inode);
  }

  async read({ ino, size }: Inode, offset: number, length: number): Promise<Uint8Array> {
    if (offset >= size) return new Uint8Array();
    return this.#device.read(ino * records.regionSize + offset, Math.min(length, size - offset));
  }

  /** Writes as much as fits, and returns that length. */
  write(inode: Inode, offset: number, data: Uint8Array): number {
    const length = Math.min(data.length, this.#maxSize(inode) - offset);
    if (data.length === 0) return 0;
    if (length <= 0) throw new FileError(offset >= records.regionSize ? 'EFBIG' : 'ENOSPC');
    this.update(inode, { size: Math.max(inode.size, offset + length), mtime: this.now() });
    this.#writes.push(this.#device.write(inode.ino * records.regionSize + offset, data.subarray(0, length)));
    return length;
  }

  /** Changes attributes, and sets the change time. */
  update(inode: Inode, changes: Partial<records.Attributes>): void {
    const { size = inode.size } = changes;
    if (size > this.#maxSize(inode)) throw new FileError(size > records.regionSize ? 'EFBIG' : 'ENOSPC');
    if (size < inode.size) this.#discards.push([inode.ino * records.regionSize + size, inode.size - size]);
    this.#usedBlocks += blocksOf(size) - blocksOf(inode.size);
    Object.assign(inode, changes, { ctime: this.now() });
    this.#store(inode.ino, records.inodeRecord(inode));
  }

  hold(inode: Inode): void {
    inode.holders++;
  }

  release(inode: Inode): void {
    inode.holders--;
    this.#collect(inode);
  }

  now(): number {
    return Math.floor(this.#clock.now());
  }

  /** The time for the leases of locks. */
  leaseTime(): number {
    return monotonic(this.#clock);
  }

  /** Resolves when the changes are durable. If it rejects, the next commit stores them too. */
  async commit(): Promise<void> {
    const discards = this.#discards.splice(0).map((range) => this.#device.discard(...range));
    if (this.#writes.length === 0) return;
    await Promise.all([...this.#writes.splice(0), ...discards]);
    await this.#device.flush();
  }

  close(): Promise<void> {
    return this.#device.close();
  }

  #maxSize({ size }: Inode): number {
    return Math.min(records.regionSize, (blocksOf(size) + this.freeBlocks) * blockSize);
  }

  #checkNewName(directory: Inode, name: string): void {
    if (this.lookup(directory, name)) throw new FileError('EEXIST');
    if (name.length > records.maxNameLength) throw new FileError('ENAMETOOLONG');
    if (invalidName.test(name)) throw new FileError('EINVAL');
  }

  #newInode({ mode, uid, gid, rdev }: Pick<Inode, 'mode' | 'uid' | 'gid' | 'rdev'>): Inode {
    const now = this.now();
    const inode = inodeOf(this.#allocate(), { mode, uid, gid, rdev, size: 0, atime: now, mtime: now, ctime: now });
    this.update(inode, {});
    return inode;
  }

  #attach(directory: Inode, name: string, inode: Inode, slot: number): void {
    directory.entries?.set(name, { slot, inode });
    inode.links++;
    if (inode.entries) inode.parent = directory;
  }

  #addEntry(directory: Inode, name: string, inode: Inode): void {
    const slot = this.#allocate();
    this.#attach(directory, name, inode, slot);
    this.#store(slot, records.entryRecord({ parent: directory.ino, ino: inode.ino, name }));
    this.update(directory, { mtime: this.now() });
  }

  #removeEntry(directory: Inode, name: string): void {
    const entry = directory.entries?.get(name);
    if (!entry) return;
    directory.entries?.delete(name);
    entry.inode.links--;
    this.#free(entry.slot);
    this.update(directory, { mtime: this.now() });
  }

  /** Frees an inode that has no name and is not in use. */
  #collect(inode: Inode): void {
    if (inode.links > 0 || inode.holders > 0) return;
    this.update(inode, { size: 0 });
    this.#free(inode.ino);
  }

  #allocate(): number {
    const free = this.#freeSlots.pop();
    if (free !== undefined) return free;
    this.#store(headerSlot, records.headerRecord(++this.#slots));
    return this.#slots - 1;
  }

  #free(slot: number): void {
    this.#freeSlots.push(slot);
    this.#store(slot, records.freeRecord());
  }

  #store(slot: number, record: Uint8Array): void {
    this.#writes.push(records.writeRecord(this.#device, slot, record));
  }
}
