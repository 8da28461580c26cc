// Replays a JBD2 journal, as the kernel does when it mounts an ext4 file system. All its fields are big-endian.
// Layout: "Journal (jbd2)" in the kernel's ext4 documentation.

export type ReadBlock = (number: number) => Promise<DataView>;

const magic = 0xc03b3998;
const header = { magic: 0, type: 4, sequence: 8, size: 12 };
const BlockType = { Descriptor: 1, Commit: 2, Revoke: 5 };
const superblockField = { length: 16, first: 20, sequence: 24, start: 28, features: 40 };
const Feature = { Wide: 0x2, ChecksumV2: 0x8, ChecksumV3: 0x10 };
const TagFlag = { Escaped: 1, SameUuid: 2, Last: 8 };
/** The flags are the low half of a 32-bit field in version 3, so both layouts have them here. */
const tagField = { block: 0, flags: 6, blockHigh: 8 };
const uuidSize = 16;
const revokeField = { usedBytes: 12, records: 16 };

function tagSizeOf(features: number): number {
  if (features & Feature.ChecksumV3) return 16;
  return 8 + (features & Feature.Wide ? 4 : 0) + (features & Feature.ChecksumV2 ? 2 : 0);
}

function* tagsOf(descriptor: DataView, features: number) {
  const size = tagSizeOf(features);
  for (let at = header.size; at + size <= descriptor.byteLength; at += size) {
    const flags = descriptor.getUint16(at + tagField.flags);
    const high = features & Feature.Wide ? descriptor.getUint32(at + tagField.blockHigh) : 0;
    yield { block: high * 2 ** 32 + descriptor.getUint32(at + tagField.block), isEscaped: flags & TagFlag.Escaped };
    if (flags & TagFlag.Last) return;
    if (!(flags & TagFlag.SameUuid)) at += uuidSize;
  }
}

function* revokedIn(block: DataView, features: number) {
  const isWide = features & Feature.Wide;
  for (let at = revokeField.records; at < block.getUint32(revokeField.usedBytes); at += isWide ? 8 : 4)
    yield isWide ? Number(block.getBigUint64(at)) : block.getUint32(at);
}

/** The file system's blocks, by number, as the committed transactions leave them. */
export async function committedBlocks(read: ReadBlock): Promise<Map<number, DataView>> {
  const superblock = await read(0);
  if (superblock.getUint32(header.magic) !== magic) throw new Error('its journal is damaged');
  const features = superblock.getUint32(superblockField.features);
  let position = superblock.getUint32(superblockField.start);
  let sequence = superblock.getUint32(superblockField.sequence);
  const next = () => {
    const current = position++;
    if (position === superblock.getUint32(superblockField.length))
      position = superblock.getUint32(superblockField.first);
    return read(current);
  };

  const committed = new Map<number, DataView>();
  let written: [number, DataView][] = [];
  let revoked: number[] = [];
  // An empty journal has the start 0.
  while (position > 0) {
    const block = await next();
    if (block.getUint32(header.magic) !== magic || block.getUint32(header.sequence) !== sequence) break;
    const type = block.getUint32(header.type);
    if (type === BlockType.Descriptor) {
      for (const tag of tagsOf(block, features)) {
        const data = await next();
        if (tag.isEscaped) data.setUint32(0, magic);
        written.push([tag.block, data]);
      }
    } else if (type === BlockType.Revoke) revoked.push(...revokedIn(block, features));
    else if (type === BlockType.Commit) {
      for (const [number, data] of written) committed.set(number, data);
      for (const number of revoked) committed.delete(number);
      [written, revoked] = [[], []];
      sequence = (sequence + 1) >>> 0;
    } else break;
  }
  return committed;
}
