// The little-endian fields of 9P messages, which a volume's stored records use too.
// Strings hold one byte per character, because file names need not be UTF-8.

import type { StreamReader } from '../../../base/lib/async/stream-reader.ts';
import { bytesOfBinary, concat } from '../../../base/lib/encoding/bytes.ts';

const errnos = {
  EPERM: 1,
  ENOENT: 2,
  EIO: 5,
  EEXIST: 17,
  ENOTDIR: 20,
  EISDIR: 21,
  EINVAL: 22,
  EFBIG: 27,
  ENOSPC: 28,
  EROFS: 30,
  ENAMETOOLONG: 36,
  ENOTEMPTY: 39,
  ELOOP: 40,
  EOPNOTSUPP: 95,
  ESTALE: 116,
};

/** Fails a system call in the guest. */
export class FileError extends Error {
  readonly errno: number;

  constructor(code: keyof typeof errnos) {
    super(code);
    this.errno = errnos[code];
  }
}

/** Throws RangeError past the end. */
export class FieldReader {
  #rest: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#rest = bytes;
  }

  bytes(length: number): Uint8Array {
    if (length > this.#rest.length) throw new RangeError('the message is truncated');
    const taken = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return taken;
  }

  /** An unsigned integer of `size` bytes, exact up to 2^53. */
  int(size: 1 | 2 | 4 | 8): number {
    return this.bytes(size).reduceRight((sum, byte) => sum * 256 + byte, 0);
  }

  string(): string {
    return String.fromCharCode(...this.bytes(this.int(2)));
  }
}

/** The next message, including its size. Undefined at the end of the stream. */
export async function readMessage(input: StreamReader): Promise<Uint8Array<ArrayBuffer> | undefined> {
  const size = await input.take(4);
  const rest = size && (await input.take(new FieldReader(size).int(4) - 4));
  return rest && concat([size, rest]);
}

const int = (size: number) => (value: number) => {
  const bytes = new Uint8Array(size);
  let rest = value;
  for (let at = 0; at < size; at++) {
    bytes[at] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  return bytes;
};

export const u8 = int(1);
export const u16 = int(2);
export const u32 = int(4);
export const u64 = int(8);
export const string = (text: string): Uint8Array => concat([u16(text.length), bytesOfBinary(text)]);
