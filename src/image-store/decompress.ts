// Decompresses image layers into tar archives.
// Invariant: the output size is limited, because 20 MB can expand to 20 GB.

import { imageSizeLimit } from '../api/node-messages.ts';
import { bodyOf, concat, isGzip, isZstd, streamOf } from '../lib/encoding/bytes.ts';
import { createZstdDecoder } from '../lib/encoding/zstd.ts';

/** The limit in bytes for one image, compressed or not. Images are held in the page's memory, which all nodes share. */
export const maxImageSize = 2 ** 30;

export class TooLargeError extends Error {
  constructor(what: string) {
    super(`${what}: ${imageSizeLimit(maxImageSize)}`);
  }
}

const largestBlock = 1 << 17;
const BlockKind = { Raw: 0, Rle: 1, Compressed: 2 } as const;

/**
 * An upper bound on the decompressed size of zstd frames (RFC 8878): their declared content size, or else the capacity
 * of their blocks.
 */
function zstdBound(bytes: Uint8Array): number {
  const number = (at: number, length: number) =>
    bytes.subarray(at, at + length).reduceRight((value, byte) => value * 256 + byte, 0);
  let bound = 0;
  for (let at = 0; at < bytes.length; ) {
    if (!isZstd(bytes.subarray(at))) {
      // A skippable frame, or corrupt data.
      at += 8 + number(at + 4, 4);
      continue;
    }
    const flags = number(at + 4, 1);
    const isSingle = (flags >> 5) & 1;
    const sizeBytes = flags >> 6 ? 1 << (flags >> 6) : isSingle;
    at += 6 - isSingle + ((1 << (flags & 3)) >> 1) + sizeBytes;
    const declaredSize = number(at - sizeBytes, sizeBytes) + (sizeBytes === 2 ? 256 : 0);
    let blocks = 0;
    for (let isLast = 0; !isLast && at < bytes.length; ) {
      const head = number(at, 3);
      const [kind, size] = [(head >> 1) & 3, head >> 3];
      const isRepeated = kind === BlockKind.Rle;
      const isCompressed = kind === BlockKind.Compressed;
      isLast = head & 1;
      blocks += isCompressed ? largestBlock : size;
      at += 3 + (isRepeated ? 1 : size);
    }
    bound += declaredSize || blocks;
    // its checksum
    at += flags & 4;
  }
  return bound;
}

/**
 * Decompresses into a new buffer. Detects the format by magic number, because media types are unreliable. Rejects on
 * corrupt data, and with TooLargeError beyond `maxBytes`.
 */
export async function unpackBytes(
  bytes: Uint8Array<ArrayBuffer>,
  maxBytes = maxImageSize,
): Promise<Uint8Array<ArrayBuffer>> {
  const checkSize = (size: number) => {
    if (size > maxBytes) throw new TooLargeError('it is too large when unpacked');
  };
  if (isGzip(bytes))
    return bodyOf(new Response(streamOf(bytes).pipeThrough(new DecompressionStream('gzip'))), checkSize);
  const size = isZstd(bytes) ? zstdBound(bytes) : bytes.length;
  checkSize(size);
  return isZstd(bytes) ? (await createZstdDecoder())(bytes, size) : bytes.slice();
}

const tarBlock = 512;

/**
 * Ends a tar archive with exactly two zero blocks. Like Go's archive/tar, and so containerd, this accepts archives that
 * lack them or the last file's padding, and ignores what follows them. An archive that is cut off inside a header or a
 * file is returned unchanged, for the parser to reject.
 */
export function withEndBlocks(archive: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  const decoder = new TextDecoder();
  let end = 0;
  while (archive.subarray(end, end + 2 * tarBlock).some((byte) => byte !== 0)) {
    const field = (offset: number, length: number) =>
      decoder.decode(archive.subarray(end + offset, end + offset + length));
    // links, devices, directories and FIFOs have no content, whatever their size
    const size = /[1-6]/.test(field(156, 1)) ? 0 : Number.parseInt(field(124, 12), 8);
    if (!(size >= 0 && end + tarBlock + size <= archive.length)) return archive;
    end += tarBlock + Math.ceil(size / tarBlock) * tarBlock;
  }
  const length = end + 2 * tarBlock;
  return length <= archive.length
    ? archive.subarray(0, length)
    : concat([archive, new Uint8Array(length - archive.length)]);
}
