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

const signatures = { directoryEntry: 0x02014b50, endRecord: 0x06054b50, zip64Locator: 0x07064b50 };
/** The lengths of the records, without their variable parts. */
const lengths = { localHeader: 30, directoryEntry: 46, endRecord: 22, zip64Locator: 20, extraHeader: 4 };
const methods = { stored: 0, deflate: 8 };
const encryptedFlag = 1;
/** Only a comment of up to 64 KiB can follow the end record. */
const maxEndDistance = 0x10020;
const zip64ExtraId = 1;
/** Replaces a value that is stored in the Zip64 extra field. */
const zip64Placeholder = 0xffffffff;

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

/** Reads a little-endian integer of `length` bytes. */
function readUint(bytes: Uint8Array, at: number, length: number): number {
  if (at < 0 || at + length > bytes.length) throw new Error(damaged);
  return bytes.subarray(at, at + length).reduceRight((sum, byte) => sum * 256 + byte, 0);
}

/** Returns the offset of the central directory and its number of entries. */
function findDirectory(bytes: Uint8Array): { start: number; count: number } {
  let end = bytes.length - lengths.endRecord;
  while (readUint(bytes, end, 4) !== signatures.endRecord) {
    if (bytes.length - end > maxEndDistance) throw new Error(damaged);
    end--;
  }
  const locator = end - lengths.zip64Locator;
  const isZip64 = locator >= 0 && readUint(bytes, locator, 4) === signatures.zip64Locator;
  const zip64End = isZip64 ? readUint(bytes, locator + 8, 8) : undefined;

  const count = zip64End ? readUint(bytes, zip64End + 32, 8) : readUint(bytes, end + 10, 2);
  if (count > maxEntries) throw new Error(`The archive has more than ${maxEntries} files.`);
  const start = zip64End ? readUint(bytes, zip64End + 48, 8) : readUint(bytes, end + 16, 4);
  return { start, count };
}

function decodePath(name: Uint8Array): string {
  // Windows PowerShell writes backslashes.
  const path = new TextDecoder()
    .decode(name)
    .replaceAll('\\', '/')
    .replace(/^\.?\//, '');
  if (path.split('/').includes('..')) throw new Error(`The archive has a path that leaves it: ${path.slice(0, 200)}`);
  return path;
}

/** Searches an entry's extra fields, and returns the offset of the first Zip64 value. */
function findZip64Values(bytes: Uint8Array, start: number, end: number): number {
  let field = start;
  while (field < end && readUint(bytes, field, 2) !== zip64ExtraId) {
    const dataLength = readUint(bytes, field + 2, 2);
    field += lengths.extraHeader + dataLength;
  }
  return field + lengths.extraHeader;
}

function skipLocalHeader(bytes: Uint8Array, header: number): number {
  const nameLength = readUint(bytes, header + 26, 2);
  const extraLength = readUint(bytes, header + 28, 2);
  return header + lengths.localHeader + nameLength + extraLength;
}

function readDirectoryEntry(bytes: Uint8Array, at: number): { entry: ZipEntry; end: number } {
  if (readUint(bytes, at, 4) !== signatures.directoryEntry) throw new Error(damaged);
  const nameStart = at + lengths.directoryEntry;
  const nameEnd = nameStart + readUint(bytes, at + 28, 2);
  const path = decodePath(bytes.subarray(nameStart, nameEnd));
  const extraLength = readUint(bytes, at + 30, 2);
  const commentLength = readUint(bytes, at + 32, 2);
  const end = nameEnd + extraLength + commentLength;

  // The Zip64 field holds only the values that have a placeholder, in the order in which they are read here.
  let nextZip64Value = findZip64Values(bytes, nameEnd, end);
  const readField = (offset: number) => {
    const value = readUint(bytes, at + offset, 4);
    if (value !== zip64Placeholder) return value;
    const wideValue = readUint(bytes, nextZip64Value, 8);
    nextZip64Value += 8;
    return wideValue;
  };
  const size = readField(24);
  const compressedSize = readField(20);
  const localHeader = readField(42);

  const read = () => {
    const flags = readUint(bytes, at + 8, 2);
    const method = readUint(bytes, at + 10, 2);
    const isSupported = method === methods.stored || method === methods.deflate;
    if (flags & encryptedFlag || !isSupported) {
      throw new Error(`${path} is encrypted or not compressed with Deflate. Extract the archive and open the folder.`);
    }
    const start = skipLocalHeader(bytes, localHeader);
    const maxCompressedSize = 2 * size + 1024;
    const data = bytes.subarray(start, start + Math.min(compressedSize, maxCompressedSize));
    const content = method === methods.stored ? data : inflate(data, size);
    if (content?.length !== size) {
      throw new Error(`${path} is damaged: it does not have the size that the archive declares.`);
    }
    return content;
  };
  return { entry: { path, size, read }, end };
}

/** Lists an archive's files, without folders and macOS metadata. */
export function listZip(bytes: Uint8Array): ZipEntry[] {
  const { start, count } = findDirectory(bytes);
  const files: ZipEntry[] = [];
  let at = start;
  for (let i = 0; i < count; i++) {
    const { entry, end } = readDirectoryEntry(bytes, at);
    if (!entry.path.endsWith('/') && !entry.path.startsWith('__MACOSX/')) files.push(entry);
    at = end;
  }
  return files;
}
