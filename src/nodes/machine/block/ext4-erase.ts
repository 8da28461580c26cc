// Erases the past of an ext4 file system: its free blocks, which may hold deleted files, and its journal, which holds
// earlier directories. The disk may be a snapshot of a mounted one. Layout: the kernel's ext4 documentation.
//
// Invariant: mounting the result gives the same files as mounting the original.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import { committedBlocks, type ReadBlock } from './ext4-journal.ts';

const superblockAt = 1024;
const superblockSize = 1024;
const magic = 0xef53;
const superblockField = {
  blockCount: 0x4,
  firstDataBlock: 0x14,
  logBlockSize: 0x18,
  blocksPerGroup: 0x20,
  magic: 0x38,
  compatibleFeatures: 0x5c,
  features: 0x60,
  descriptorSize: 0xfe,
  firstMetaGroup: 0x104,
  /** A copy of the journal inode's extent tree. */
  journalExtents: 0x10c,
  blockCountHigh: 0x150,
};
const Feature = { MetaGroups: 0x10, Wide: 0x80 };
/** A compatible feature. A file system of less than 2 MiB lacks it. */
const hasJournal = 0x4;
const narrowDescriptorSize = 32;
const descriptorField = { bitmap: 0x0, flags: 0x12, bitmapHigh: 0x20 };
/** The group has never had a block allocated, and has no bitmap. */
const uninitializedGroup = 0x2;
const extentMagic = 0xf30a;
const extentHeader = { magic: 0, count: 2, depth: 6 };
const extentSize = 12;
const extentField = { length: 4, startHigh: 6, start: 8, child: 4, childHigh: 8 };
/** A longer extent is an unwritten one, and stores its length plus this. */
const maxExtentLength = 32_768;

interface Blocks {
  size: number;
  read: ReadBlock;
}

type Run = [first: number, count: number];

const u16 = (view: DataView, at: number) => view.getUint16(at, true);
const u32 = (view: DataView, at: number) => view.getUint32(at, true);
const join = (high: number, low: number) => high * 2 ** 32 + low;

async function viewAt(device: BlockDevice, offset: number, length: number): Promise<DataView> {
  const { buffer, byteOffset } = await device.read(offset, length);
  return new DataView(buffer, byteOffset, length);
}

/** The blocks of the extent tree whose node is at `start`, in the order of the file. */
async function blocksInTree(disk: Blocks, node: DataView, start: number): Promise<number[]> {
  if (u16(node, start + extentHeader.magic) !== extentMagic) throw new Error('its journal is damaged');
  const parts: number[][] = [];
  for (let i = 1; i <= u16(node, start + extentHeader.count); i++) {
    const at = start + i * extentSize;
    if (u16(node, start + extentHeader.depth) > 0) {
      const child = join(u16(node, at + extentField.childHigh), u32(node, at + extentField.child));
      parts.push(await blocksInTree(disk, await disk.read(child), 0));
    } else {
      const first = join(u16(node, at + extentField.startHigh), u32(node, at + extentField.start));
      const length = u16(node, at + extentField.length) % maxExtentLength || maxExtentLength;
      parts.push(Array.from({ length }, (_, offset) => first + offset));
    }
  }
  return parts.flat();
}

function runsOf(blocks: Iterable<number>): Run[] {
  const runs: Run[] = [];
  for (const block of blocks) {
    const last = runs.at(-1);
    if (last && last[0] + last[1] === block) last[1]++;
    else runs.push([block, 1]);
  }
  return runs;
}

function* freeInBitmap(bitmap: DataView, [first, count]: Run) {
  for (let i = 0; i < count; i++) if (!(bitmap.getUint8(i >> 3) & (1 << (i & 7)))) yield first + i;
}

async function* freeRuns(disk: Blocks, superblock: DataView): AsyncGenerator<Run> {
  const features = u32(superblock, superblockField.features);
  const isWide = features & Feature.Wide;
  const countHigh = isWide ? u32(superblock, superblockField.blockCountHigh) : 0;
  const blockCount = join(countHigh, u32(superblock, superblockField.blockCount));
  const firstBlock = u32(superblock, superblockField.firstDataBlock);
  const groupSize = u32(superblock, superblockField.blocksPerGroup);
  const descriptorSize = isWide ? u16(superblock, superblockField.descriptorSize) : narrowDescriptorSize;
  const groupsPerTable = disk.size / descriptorSize;
  const firstMetaGroup = u32(superblock, superblockField.firstMetaGroup);

  for (let table = 0; firstBlock + table * groupsPerTable * groupSize < blockCount; table++) {
    const tableStart = firstBlock + table * groupsPerTable * groupSize;
    // A file system that has grown a lot keeps further descriptors in the first group that they describe.
    const isInMetaGroup = features & Feature.MetaGroups && table > 0 && table >= firstMetaGroup;
    const descriptors = await disk.read(isInMetaGroup ? tableStart : firstBlock + 1 + table);
    for (let i = 0; i < groupsPerTable && tableStart + i * groupSize < blockCount; i++) {
      const at = i * descriptorSize;
      if (u16(descriptors, at + descriptorField.flags) & uninitializedGroup) continue;
      const high = isWide ? u32(descriptors, at + descriptorField.bitmapHigh) : 0;
      const bitmap = await disk.read(join(high, u32(descriptors, at + descriptorField.bitmap)));
      const first = tableStart + i * groupSize;
      yield* runsOf(freeInBitmap(bitmap, [first, Math.min(groupSize, blockCount - first)]));
    }
  }
}

/** Does nothing to a disk without ext4. Rejects if the file system is damaged. */
export async function eraseDeletedData(device: BlockDevice): Promise<void> {
  const readSuperblock = () => viewAt(device, superblockAt, superblockSize);
  const superblock = await readSuperblock();
  if (u16(superblock, superblockField.magic) !== magic) return;
  const size = 1024 << u32(superblock, superblockField.logBlockSize);
  const disk: Blocks = { size, read: (number) => viewAt(device, number * size, size) };
  const erase = ([first, count]: Run) => device.discard(first * size, count * size);

  if (u32(superblock, superblockField.compatibleFeatures) & hasJournal) {
    // The bitmaps are current only after the journal has been replayed.
    const journal = await blocksInTree(disk, superblock, superblockField.journalExtents);
    const committed = await committedBlocks((number) => disk.read(journal[number] ?? 0));
    for (const [number, { buffer, byteOffset }] of committed)
      await device.write(number * size, new Uint8Array(buffer, byteOffset, size));
    // The journal keeps its superblock, so the next mount finds no transactions and marks it as empty.
    for (const run of runsOf(journal.slice(1))) await erase(run);
  }
  for await (const run of freeRuns(disk, await readSuperblock())) await erase(run);
}
