// Reads single files from an untrusted zip archive. zip.js stops inflating an entry at its declared size, which fflate's
// unzipSync does not, and decodes the names that Windows writes in a DOS code page.

import {
  ERR_UNSAFE_FILENAME,
  ERR_UNSUPPORTED_COMPRESSION,
  type FileEntry,
  Uint8ArrayReader,
  Uint8ArrayWriter,
  ZipReader,
} from '@zip.js/zip.js/lib/zip-core-custom.js';
import { messageOf } from '../../../base/lib/errors.ts';

interface ZipEntry {
  path: string;
  size: number;
  read(): Promise<Uint8Array>;
}

/** Windows PowerShell writes backslashes, and macOS writes an accent apart from its letter. */
const normalizeFilename = (name: string) =>
  name
    .normalize()
    .replaceAll('\\', '/')
    .replace(/^\.?\//, '');

async function readEntry(entry: FileEntry): Promise<Uint8Array> {
  try {
    return await entry.getData(new Uint8ArrayWriter());
  } catch (error) {
    const problem =
      entry.encrypted || messageOf(error) === ERR_UNSUPPORTED_COMPRESSION
        ? 'is encrypted or not compressed with Deflate. Extract the archive and open the folder'
        : `is damaged: ${messageOf(error)}`;
    throw new Error(`${entry.filename} ${problem}.`);
  }
}

/** Lists an archive's files, without folders and macOS metadata. */
export async function listZip(bytes: Uint8Array): Promise<ZipEntry[]> {
  const reader = new ZipReader(new Uint8ArrayReader(bytes), { useWebWorkers: false, checkCrc32: true });
  const entries = await reader.getEntries({ normalizeFilename }).catch((error: unknown) => {
    if (messageOf(error) === ERR_UNSAFE_FILENAME) throw new Error('The archive has a path that leaves it.');
    throw new Error('The file is not a zip archive, or is truncated.');
  });
  return entries
    .filter((entry): entry is FileEntry => !entry.directory && !entry.filename.startsWith('__MACOSX/'))
    .map((entry) => ({ path: entry.filename, size: entry.uncompressedSize, read: () => readEntry(entry) }));
}
