// One node's mount of a shared volume: the requests of 9P2000.L that Linux's client sends, except extended attributes.
// A fid is the client's handle for a file. It refers to an inode, so it stays valid when the file is renamed or
// deleted.

import { concat } from '../../../base/lib/encoding/bytes.ts';
import type { Lock, Locks, OpenFile } from './locks.ts';
import { type Attributes, maxNameLength, maxRecords } from './records.ts';
import { blockSize, blocksOf, fileTypes, type Inode, type Volume } from './volume.ts';
import { type FieldReader, FileError, string, u8, u16, u32, u64 } from './wire.ts';

/** A reply's type is its request's plus one. */
export const requestTypes = {
  statfs: 8,
  lopen: 12,
  lcreate: 14,
  symlink: 16,
  mknod: 18,
  readlink: 22,
  getattr: 24,
  setattr: 26,
  readdir: 40,
  fsync: 50,
  lock: 52,
  getlock: 54,
  link: 70,
  mkdir: 72,
  renameat: 74,
  unlinkat: 76,
  version: 100,
  attach: 104,
  flush: 108,
  walk: 110,
  read: 116,
  write: 118,
  clunk: 120,
};

const maxMessageSize = 128 << 10;
const openFlags = { exclusive: 0o200, append: 0o2000 };
const removeDirectory = 0x200;
const basicAttributes = 0x7ff;
const setattrBits = { mode: 1, uid: 2, gid: 4, size: 8, atime: 16, mtime: 32, atimeGiven: 128, mtimeGiven: 256 };
const lockTypes = { read: 0, write: 1, unlock: 2 };
const lockStatus = { success: 0, blocked: 1 };
const blockingLockFlag = 1;
const qidTypes = { file: 0, symlink: 2, directory: 0x80 };
const v9fsMagic = 0x01021997;
const permissionBits = 0o7777;
const sectorSize = 512;
/** Shifting a mode by this gives the type of its directory entry. */
const fileTypeShift = 12;

/** A Volume or a TreeVolume. `sync` is for one whose `commit` does not make changes durable. */
export type SessionVolume = Omit<Volume, 'close'> & { sync?(file: Inode): Promise<void> };

interface Fid extends OpenFile {
  uid: number;
  append?: boolean;
}

type Reply = Uint8Array[];

function qidType({ mode, entries }: Inode): number {
  if (entries) return qidTypes.directory;
  return (mode & fileTypes.mask) === fileTypes.symlink ? qidTypes.symlink : qidTypes.file;
}

/** The server's identifier of a file: its type, version and inode number. */
const qid = (inode: Inode) => concat([u8(qidType(inode)), u32(0), u64(inode.ino)]);
const time = (ms: number) => concat([u64(Math.floor(ms / 1000)), u64((ms % 1000) * 1e6)]);
const counted = (data: Uint8Array): Reply => [u32(data.length), data];

/** Each public method named in `requestTypes` reads that request's fields in order, and returns those of the reply. */
export class Session {
  lastSeen = 0;
  readonly #volume: SessionVolume;
  readonly #locks: Locks;
  readonly #fids = new Map<number, Fid>();

  constructor(volume: SessionVolume, locks: Locks) {
    this.#volume = volume;
    this.#locks = locks;
  }

  /** Releases its files and locks. */
  end(): void {
    for (const number of this.#fids.keys()) this.#drop(number);
  }

  /** Begins a mount. A node that lost power has not ended its previous one. */
  version(input: FieldReader): Reply {
    this.end();
    return [u32(Math.min(input.int(4), maxMessageSize)), string('9P2000.L')];
  }

  attach(input: FieldReader): Reply {
    const number = input.int(4);
    input.int(4); // authentication fid
    input.string(); // user name
    input.string(); // tree name
    const uid = input.int(4);
    this.#bind(number, this.#volume.root, uid);
    return [qid(this.#volume.root)];
  }

  /** Requests are answered in order, so none is left to cancel. */
  flush(): Reply {
    return [];
  }

  async fsync(input: FieldReader): Promise<Reply> {
    await this.#volume.sync?.(this.#fid(input).inode);
    return [];
  }

  walk(input: FieldReader): Reply {
    let { inode, uid } = this.#fid(input);
    const number = input.int(4);
    const qids = Array.from({ length: input.int(2) }, () => {
      const next = this.#volume.lookup(inode, input.string());
      if (!next) throw new FileError('ENOENT');
      inode = next;
      return qid(next);
    });
    this.#bind(number, inode, uid);
    return [u16(qids.length), ...qids];
  }

  clunk(input: FieldReader): Reply {
    this.#drop(input.int(4));
    return [];
  }

  statfs(): Reply {
    const { capacity, freeBlocks, freeRecords } = this.#volume;
    // A file takes two records.
    const files = maxRecords / 2;
    const freeFiles = freeRecords >> 1;
    const blocks = Math.floor(capacity / blockSize);
    const availableBlocks = freeBlocks;
    const fileSystemId = 0;
    const counts = [blocks, freeBlocks, availableBlocks, files, freeFiles, fileSystemId];
    return [u32(v9fsMagic), u32(blockSize), ...counts.map(u64), u32(maxNameLength)];
  }

  lopen(input: FieldReader): Reply {
    const fid = this.#fid(input);
    const flags = input.int(4);
    return this.#open(fid, flags);
  }

  lcreate(input: FieldReader): Reply {
    const number = input.int(4);
    const directory = this.#fidNumbered(number);
    const name = input.string();
    const flags = input.int(4);
    const mode = input.int(4);
    // Another node may have created it since this one looked.
    const existing = flags & openFlags.exclusive ? undefined : this.#volume.lookup(directory.inode, name);
    if (existing?.entries) throw new FileError('EISDIR');
    const inode =
      existing && (existing.mode & fileTypes.mask) === fileTypes.regular
        ? existing
        : this.#create(directory, name, fileTypes.regular | (mode & permissionBits), input.int(4));
    return this.#open(this.#bind(number, inode, directory.uid), flags);
  }

  mkdir(input: FieldReader): Reply {
    const directory = this.#fid(input);
    const name = input.string();
    const permissions = input.int(4) & permissionBits;
    const gid = input.int(4);
    return [qid(this.#create(directory, name, fileTypes.directory | permissions, gid))];
  }

  symlink(input: FieldReader): Reply {
    const { inode, uid } = this.#fid(input);
    const name = input.string();
    const target = input.bytes(input.int(2));
    const attributes = { mode: fileTypes.symlink | 0o777, uid, gid: input.int(4), rdev: 0 };
    return [qid(this.#volume.create(inode, name, attributes, target))];
  }

  mknod(input: FieldReader): Reply {
    const directory = this.#fid(input);
    const name = input.string();
    const mode = input.int(4);
    const major = input.int(4);
    const minor = input.int(4);
    const gid = input.int(4);
    // Linux's encoding of a device number.
    const rdev = ((minor & 0xff) | (major << 8) | ((minor & ~0xff) << 12)) >>> 0;
    return [qid(this.#create(directory, name, mode, gid, rdev))];
  }

  link(input: FieldReader): Reply {
    const directory = this.#fid(input);
    const file = this.#fid(input);
    this.#volume.link(directory.inode, input.string(), file.inode);
    return [];
  }

  renameat(input: FieldReader): Reply {
    const oldDirectory = this.#fid(input);
    const oldName = input.string();
    const newDirectory = this.#fid(input);
    const newName = input.string();
    this.#volume.rename(oldDirectory.inode, oldName, newDirectory.inode, newName);
    return [];
  }

  unlinkat(input: FieldReader): Reply {
    const directory = this.#fid(input);
    const name = input.string();
    const flags = input.int(4);
    this.#volume.unlink(directory.inode, name, (flags & removeDirectory) !== 0);
    return [];
  }

  async readlink(input: FieldReader): Promise<Reply> {
    const { inode } = this.#fid(input);
    return [u16(inode.size), await this.#volume.read(inode, 0, inode.size)];
  }

  getattr(input: FieldReader): Reply {
    const { inode } = this.#fid(input);
    const { mode, uid, gid, links, rdev, size, entries, atime, mtime, ctime } = inode;
    const sectors = (blocksOf(size) * blockSize) / sectorSize;
    // A directory reports one link, which tells find(1) that its subdirectories are not counted.
    const numbers = [links, rdev, entries ? blockSize : size, blockSize, sectors];
    const birthTime = 0;
    const times = [atime, mtime, ctime, birthTime].map(time);
    return [
      u64(basicAttributes),
      qid(inode),
      ...[mode, uid, gid].map(u32),
      ...numbers.map(u64),
      ...times,
      u64(0), // generation
      u64(0), // data version
    ];
  }

  setattr(input: FieldReader): Reply {
    const { inode } = this.#usableFid(input);
    const valid = input.int(4);
    const readTime = (givenBit: number) => {
      const seconds = input.int(8);
      const nanoseconds = input.int(8);
      if (!(valid & givenBit)) return this.#volume.now();
      const ms = seconds * 1000 + Math.floor(nanoseconds / 1e6);
      // Times before 1970 arrive as huge unsigned numbers.
      return Number.isSafeInteger(ms) ? ms : 0;
    };
    const sent = {
      mode: (inode.mode & fileTypes.mask) | (input.int(4) & permissionBits),
      uid: input.int(4),
      gid: input.int(4),
      size: input.int(8),
      atime: readTime(setattrBits.atimeGiven),
      mtime: readTime(setattrBits.mtimeGiven),
    };
    const changes: Partial<Attributes> = valid & setattrBits.size ? { mtime: this.#volume.now() } : {};
    for (const name of Object.keys(sent) as (keyof typeof sent)[]) {
      if (valid & setattrBits[name]) changes[name] = sent[name];
    }
    this.#volume.update(inode, changes);
    return [];
  }

  /** An entry's offset is derived from its record, so a listing skips nothing while others change the directory. */
  readdir(input: FieldReader): Reply {
    const { inode: directory } = this.#fid(input);
    const after = input.int(8);
    let maxBytes = input.int(4);
    const rest = [
      { name: '.', offset: 1, inode: directory },
      { name: '..', offset: 2, inode: directory.parent ?? directory },
      ...[...(directory.entries ?? [])].map(([name, { slot, inode }]) => ({ name, offset: slot + 2, inode })),
    ].filter(({ offset }) => offset > after);
    const listed: Uint8Array[] = [];
    for (const { name, offset, inode } of rest.sort((a, b) => a.offset - b.offset)) {
      const entry = concat([qid(inode), u64(offset), u8(inode.mode >> fileTypeShift), string(name)]);
      maxBytes -= entry.length;
      if (maxBytes < 0) break;
      listed.push(entry);
    }
    return counted(concat(listed));
  }

  async read(input: FieldReader): Promise<Reply> {
    const { inode } = this.#usableFid(input);
    const offset = input.int(8);
    const length = Math.min(input.int(4), maxMessageSize);
    return counted(await this.#volume.read(inode, offset, length));
  }

  write(input: FieldReader): Reply {
    const { inode, append } = this.#usableFid(input);
    const offset = input.int(8);
    const data = input.bytes(input.int(4));
    // The file size that the client has cached may be out of date.
    const written = this.#volume.write(inode, append ? inode.size : offset, data);
    return [u32(written)];
  }

  lock(input: FieldReader): Reply {
    const file = this.#fid(input);
    const type = input.int(1);
    const blocking = (input.int(4) & blockingLockFlag) !== 0;
    const lock = readLock(input, file, type);
    if (type === lockTypes.unlock) {
      this.#locks.unlock(lock, blocking);
      return [u8(lockStatus.success)];
    }
    const acquired = this.#locks.tryLock(lock, this.#volume.leaseTime());
    return [u8(acquired ? lockStatus.success : lockStatus.blocked)];
  }

  getlock(input: FieldReader): Reply {
    const file = this.#fid(input);
    const type = input.int(1);
    const wanted = readLock(input, file, type);
    const held = this.#locks.conflict(wanted, this.#volume.leaseTime());
    const { start, end, pid, exclusive } = held ?? wanted;
    const heldType = exclusive ? lockTypes.write : lockTypes.read;
    const length = Number.isFinite(end) ? end - start : 0;
    return [u8(held ? heldType : lockTypes.unlock), u64(start), u64(length), u32(pid), string('')];
  }

  #create({ inode, uid }: Fid, name: string, mode: number, gid: number, rdev = 0): Inode {
    return this.#volume.create(inode, name, { mode, uid, gid, rdev });
  }

  #open(fid: Fid, flags: number): Reply {
    fid.append = (flags & openFlags.append) !== 0;
    const unspecifiedIoUnit = 0;
    return [qid(fid.inode), u32(unspecifiedIoUnit)];
  }

  #fid(input: FieldReader): Fid {
    return this.#fidNumbered(input.int(4));
  }

  #usableFid(input: FieldReader): Fid {
    const fid = this.#fid(input);
    if (fid.lockLost) throw new FileError('EIO');
    return fid;
  }

  #fidNumbered(number: number): Fid {
    const fid = this.#fids.get(number);
    if (!fid) throw new FileError('ESTALE');
    return fid;
  }

  #bind(number: number, inode: Inode, uid: number): Fid {
    const fid = { inode, uid, client: this };
    this.#volume.hold(inode);
    this.#drop(number);
    this.#fids.set(number, fid);
    return fid;
  }

  #drop(number: number): void {
    const fid = this.#fids.get(number);
    if (!fid) return;
    this.#fids.delete(number);
    this.#locks.close(fid);
    this.#volume.release(fid.inode);
  }
}

function readLock(input: FieldReader, file: Fid, type: number): Lock {
  const start = input.int(8);
  // A length of 0 extends to the end of the file.
  const end = start + (input.int(8) || Number.POSITIVE_INFINITY);
  return { file, exclusive: type !== lockTypes.read, start, end, pid: input.int(4) };
}
