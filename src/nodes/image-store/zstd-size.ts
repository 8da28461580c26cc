// Bounds the decompressed size of zstd data by reading only its frame and block headers (RFC 8878, section 3.1).

import { isZstd } from '../../base/lib/encoding/bytes.ts';

const magicBytes = 4;
const checksumBytes = 4;
const blockHeaderBytes = 3;
const skippableLengthBytes = 4;
const largestBlock = 128 * 1024;

const singleSegmentFlag = 0b0010_0000;
const checksumFlag = 0b0000_0100;
const BlockType = { RunLength: 1, Compressed: 2 };

/** Reads the next bytes as a little-endian integer. */
type ReadInteger = (length: number) => number;

function readFrameHeader(read: ReadInteger): { declaredSize: number; hasChecksum: boolean } {
  const descriptor = read(1);
  const isSingleSegment = (descriptor & singleSegmentFlag) !== 0;
  const dictionaryFlag = descriptor & 0b11;
  const sizeFlag = descriptor >> 6;

  // The window descriptor and the dictionary ID do not affect the size.
  if (!isSingleSegment) read(1);
  if (dictionaryFlag > 0) read(2 ** (dictionaryFlag - 1));

  const hasSize = sizeFlag > 0 || isSingleSegment;
  const sizeBytes = hasSize ? 2 ** sizeFlag : 0;
  // A two-byte size is stored minus 256, because smaller sizes fit in one byte.
  const offset = sizeBytes === 2 ? 256 : 0;
  return { declaredSize: read(sizeBytes) + offset, hasChecksum: (descriptor & checksumFlag) !== 0 };
}

function readBlockHeader(read: ReadInteger) {
  const header = read(blockHeaderBytes);
  const type = (header >> 1) & 0b11;
  const size = header >> 3;
  return {
    isLast: (header & 1) === 1,
    storedSize: type === BlockType.RunLength ? 1 : size,
    capacity: type === BlockType.Compressed ? largestBlock : size,
  };
}

/** Each frame counts with its declared content size, or else with the capacity of its blocks. */
export function zstdBound(bytes: Uint8Array): number {
  let at = 0;
  const read: ReadInteger = (length) => {
    const field = bytes.subarray(at, at + length);
    at += length;
    return field.reduceRight((value, byte) => value * 256 + byte, 0);
  };

  let bound = 0;
  while (at < bytes.length) {
    const isDataFrame = isZstd(bytes.subarray(at));
    at += magicBytes;
    if (!isDataFrame) {
      // A skippable frame, or corrupt data.
      const length = read(skippableLengthBytes);
      at += length;
      continue;
    }

    const { declaredSize, hasChecksum } = readFrameHeader(read);
    let capacity = 0;
    while (at < bytes.length) {
      const block = readBlockHeader(read);
      capacity += block.capacity;
      at += block.storedSize;
      if (block.isLast) break;
    }
    if (hasChecksum) at += checksumBytes;
    bound += declaredSize || capacity;
  }
  return bound;
}
