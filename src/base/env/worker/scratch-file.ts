// Moves rarely used bytes from memory to a file in the origin private file system, where reads are synchronous.
//
// Invariants: they stay in memory if that file system is missing or nearly full; a file belongs to the worker that has
// it open, and creating one removes orphaned files.

import type { OffloadBytes } from '../../lib/encoding/bytes.ts';
import { collectGarbageSoon } from '../gc.ts';
import { OpfsFolder } from './opfs-folder.ts';

const folder = new OpfsFolder('scratch');
/** Bytes of the origin's quota that must be free. */
const minFreeBytes = 1 << 30;

/** `delay`: real ms before the bytes are moved. Reading throws if the browser has deleted the file. */
export function inScratchFile(delay: number): OffloadBytes {
  return (bytes) => {
    let place: Uint8Array | FileSystemSyncAccessHandle = bytes;
    setTimeout(async () => {
      // If the file cannot be written, the bytes stay in memory.
      place = (await write(place as Uint8Array).catch(() => undefined)) ?? place;
      collectGarbageSoon();
    }, delay);
    return (from, to) => {
      if (place instanceof Uint8Array) return place.subarray(from, to);
      const part = new Uint8Array(to - from);
      // Any other count is a failure: for a deleted file, Chromium's private windows do not return a smaller one.
      if (place.read(part, { at: from }) !== part.length) throw new Error("the browser has cleared this site's files");
      return part;
    };
  };
}

async function write(bytes: Uint8Array): Promise<FileSystemSyncAccessHandle | undefined> {
  // The lock prevents a cleanup between creating and opening the file.
  const file = await navigator.locks.request('drydock/scratch', openNew);
  try {
    if (file?.write(bytes) === bytes.length) return file;
  } catch {
    // The disk has less space than the browser estimated.
  }
  file?.truncate(0);
  file?.close();
  return undefined;
}

async function openNew(): Promise<FileSystemSyncAccessHandle | undefined> {
  // Removal fails for files that are open.
  await Promise.allSettled((await folder.list()).map((name) => folder.remove(name)));
  const { quota = 0, usage = 0 } = await navigator.storage.estimate();
  if (quota - usage < minFreeBytes) return undefined;
  return (await (await folder.handle()).getFileHandle(crypto.randomUUID(), { create: true })).createSyncAccessHandle();
}
