// Reads single files from an untrusted zip archive. fflate's unzipSync is not used because it inflates an entry to its
// end, however much larger that is than the declared size.

import { Inflate } from 'fflate';
import { concat } from '../../../lib/encoding/bytes.ts';

interface ZipEntry {
  path: string;
  size: number;
  read(): Uint8Array;
}

const maxEntries = 100_000;
/** Deflate expands this to at most 4 MB. */
const chunkBytes = 4096;
const damaged = 'The file is not a zip archive, or is truncated.';

/** Undefined if the data is invalid. Stops soon after `size` bytes. */
function inflate(data: Uint8Array, size: number): Uint8Array | undefined {
  const parts: Uint8Array[] = [];
  let length = 0;
  const stream = new Inflate((part) => {
    parts.push(part);
    length += part.length;
  });
  try {
    for (let at = 0; at < data.length && length <= size; at += chunkBytes)
      stream.push(data.subarray(at, at + chunkBytes), at + chunkBytes >= data.length);
    return concat(parts);
  } catch {
    return undefined;
  }
}

export function listZip(bytes: Uint8Array): ZipEntry[] {
  const number = (at: number, length: number) => {
    if (at < 0 || at + length > bytes.length) throw new Error(damaged);
    return bytes.subarray(at, at + length).reduceRight((sum, byte) => sum * 256 + byte, 0);
  };
  let end = bytes.length - 22;
  while (number(end, 4) !== 0x06054b50) if (bytes.length - end-- > 0x10020) throw new Error(damaged);
  const end64 = end >= 20 && number(end - 20, 4) === 0x07064b50 && number(end - 12, 8);
  const count = end64 ? number(end64 + 32, 8) : number(end + 10, 2);
  if (count > maxEntries) throw new Error(`The archive has more than ${maxEntries} files.`);
  let next = end64 ? number(end64 + 48, 8) : number(end + 16, 4);

  const readEntry = (): ZipEntry => {
    const at = next;
    if (number(at, 4) !== 0x02014b50) throw new Error(damaged);
    let extra = at + 46 + number(at + 28, 2);
    // Windows PowerShell writes backslashes.
    const path = new TextDecoder()
      .decode(bytes.subarray(at + 46, extra))
      .replaceAll('\\', '/')
      .replace(/^\.?\//, '');
    if (path.split('/').includes('..')) throw new Error(`The archive has a path that leaves it: ${path.slice(0, 200)}`);
    next = extra + number(at + 30, 2) + number(at + 32, 2);
    while (extra < next && number(extra, 2) !== 1) extra += 4 + number(extra + 2, 2);
    let zip64Fields = 0;
    const field = (offset: number) =>
      number(at + offset, 4) === 0xffffffff ? number(extra + 4 + 8 * zip64Fields++, 8) : number(at + offset, 4);
    const [size, compressed, header] = [field(24), field(20), field(42)];
    const read = () => {
      const method = number(at + 10, 2);
      if (number(at + 8, 2) & 1 || (method !== 0 && method !== 8))
        throw new Error(
          `${path} is encrypted or not compressed with Deflate. Extract the archive and open the folder.`,
        );
      const start = header + 30 + number(header + 26, 2) + number(header + 28, 2);
      const data = bytes.subarray(start, start + Math.min(compressed, 2 * size + 1024));
      const content = method === 0 ? data : inflate(data, size);
      if (content?.length !== size)
        throw new Error(`${path} is damaged: it does not have the size that the archive declares.`);
      return content;
    };
    return { path, size, read };
  };
  return Array.from({ length: count }, readEntry).filter(({ path }) => !/\/$|^__MACOSX\//.test(path));
}
