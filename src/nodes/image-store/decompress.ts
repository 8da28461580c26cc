// Decompresses image layers into tar archives.
// Invariant: the output size is limited, because 20 MB can expand to 20 GB.

import { bodyOf, concat, isGzip, isZstd, streamOf } from '../../base/lib/encoding/bytes.ts';
import { createZstdDecoder } from '../../base/lib/encoding/zstd.ts';
import { imageSizeLimit } from '../../kubernetes/api/node-messages.ts';
import { zstdBound } from './zstd-size.ts';

/** The limit in bytes for one image, compressed or not. Images are held in the page's memory, which all nodes share. */
export const maxImageSize = 2 ** 30;

export class TooLargeError extends Error {
  constructor(what: string) {
    super(`${what}: ${imageSizeLimit(maxImageSize)}`);
  }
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
  if (isGzip(bytes)) {
    const stream = streamOf(bytes).pipeThrough(new DecompressionStream('gzip'));
    return bodyOf(new Response(stream), checkSize);
  }
  if (isZstd(bytes)) {
    const size = zstdBound(bytes);
    checkSize(size);
    const decode = await createZstdDecoder();
    return decode(bytes, size);
  }
  checkSize(bytes.length);
  return bytes.slice();
}

const tarBlock = 512;
const sizeField = { offset: 124, length: 12 };
const typeField = { offset: 156, length: 1 };
/** Links, devices, directories and FIFOs have no content, whatever their size. */
const typeWithoutContent = /[1-6]/;

/**
 * Ends a tar archive with exactly two zero blocks. Like Go's archive/tar, and so containerd, this accepts archives that
 * lack them or the last file's padding, and ignores what follows them. An archive that is cut off inside a header or a
 * file is returned unchanged, for the parser to reject.
 */
export function withEndBlocks(archive: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  const decoder = new TextDecoder();
  let end = 0;
  while (archive.subarray(end, end + 2 * tarBlock).some((byte) => byte !== 0)) {
    const field = ({ offset, length }: typeof sizeField) =>
      decoder.decode(archive.subarray(end + offset, end + offset + length));
    const size = typeWithoutContent.test(field(typeField)) ? 0 : Number.parseInt(field(sizeField), 8);
    const isComplete = size >= 0 && end + tarBlock + size <= archive.length;
    if (!isComplete) return archive;
    end += tarBlock + Math.ceil(size / tarBlock) * tarBlock;
  }
  const length = end + 2 * tarBlock;
  return length <= archive.length
    ? archive.subarray(0, length)
    : concat([archive, new Uint8Array(length - archive.length)]);
}
