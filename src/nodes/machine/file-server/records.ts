// How a shared volume is laid out on its sparse disk: volume format 1 in docs/contributing/storage-formats.md.
// The first region is a table of fixed-size records: a header, inodes and directory entries. An inode's number is its
// position in the table, and region N holds the content of inode N.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';
import { FieldReader, string, u8, u32, u64 } from './wire.ts';

/** Also the size of the largest file. */
export const regionSize = 2 ** 32;
export const maxRecords = 2 ** 17;
export const maxNameLength = 255;
const recordSize = 272;
const signature = 'Drydock shared volume 1';
const kinds = { inode: 1, entry: 2 };

export interface Attributes {
  /** The file type and the permission bits. */
  mode: number;
  uid: number;
  gid: number;
  rdev: number;
  size: number;
  /** In milliseconds. */
  atime: number;
  mtime: number;
  ctime: number;
}

interface Entry {
  parent: number;
  ino: number;
  name: string;
}

const attributeOrder = ['mode', 'uid', 'gid', 'rdev', 'size', 'atime', 'mtime', 'ctime'] as const;

const pad = (fields: Uint8Array[]) => concat([...fields, new Uint8Array(recordSize)]).slice(0, recordSize);

export const headerRecord = (count: number) => pad([string(signature), u32(count)]);
export const freeRecord = () => pad([]);
export const inodeRecord = (inode: Attributes) =>
  pad([u8(kinds.inode), ...attributeOrder.map((name) => u64(inode[name]))]);
export const entryRecord = ({ parent, ino, name }: Entry) =>
  pad([u8(kinds.entry), u32(parent), u32(ino), string(name)]);

export const writeRecord = (device: BlockDevice, slot: number, record: Uint8Array) =>
  device.write(slot * recordSize, record);

/** The records by slot. `count` includes the header and free slots, and is 0 for a new disk. */
export async function readRecords(device: BlockDevice) {
  const inodes = new Map<number, Attributes>();
  const entries = new Map<number, Entry>();
  const header = await device.read(0, recordSize);
  if (header.every((byte) => byte === 0)) return { count: 0, inodes, entries };
  const expected = string(signature);
  const count = new FieldReader(header.subarray(expected.length)).int(4);
  if (expected.some((byte, at) => byte !== header[at]) || count > maxRecords)
    throw new Error('the volume is damaged, or a newer version of Drydock wrote it');
  const table = new FieldReader(await device.read(recordSize, (count - 1) * recordSize));
  for (let slot = 1; slot < count; slot++) {
    const record = new FieldReader(table.bytes(recordSize));
    const kind = record.int(1);
    if (kind === kinds.entry) entries.set(slot, { parent: record.int(4), ino: record.int(4), name: record.string() });
    else if (kind === kinds.inode)
      inodes.set(
        slot,
        Object.fromEntries(attributeOrder.map((name) => [name, record.int(8)])) as unknown as Attributes,
      );
  }
  return { count, inodes, entries };
}
