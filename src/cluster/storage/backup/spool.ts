// Temporary files in the origin private file system, which keep the parts of a backup out of memory.

import { randomUuid } from '../../../base/env/random.ts';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import { concat } from '../../../base/lib/encoding/bytes.ts';

const folderName = 'backup';
/** Real ms. A page cannot tell when the browser has finished downloading a file. */
const retention = 10 * 60_000;
/** Bytes that stay free for running clusters. */
const reserve = 128 * 1024 * 1024;
const writeSize = 2 * 1024 * 1024;
const lockName = 'drydock-backup';

const openFolder = async ({ create = false } = {}) =>
  (await navigator.storage.getDirectory()).getDirectoryHandle(folderName, { create });

/** Removes the files once no backup has written one for a while. */
export async function removeOldSpools(): Promise<void> {
  const remove = async () => {
    const folder = await openFolder();
    for await (const handle of folder.values()) {
      const age = wallNow() - (await (handle as FileSystemFileHandle).getFile()).lastModified;
      if (age < retention) return;
    }
    await (await navigator.storage.getDirectory()).removeEntry(folderName, { recursive: true });
  };
  // What cannot be removed now is tried again at the next page load.
  await navigator.locks.request(lockName, { ifAvailable: true }, (lock) => lock && remove().catch(() => {}));
}

/** CompressionStream emits small chunks, and each write to a file is a round trip to another process. */
function batchWrites(): TransformStream<Uint8Array, Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const flush = (controller: TransformStreamDefaultController<Uint8Array>) => {
    controller.enqueue(concat(chunks.splice(0)));
    size = 0;
  };
  return new TransformStream({
    transform(chunk, controller) {
      chunks.push(chunk);
      size += chunk.length;
      if (size >= writeSize) flush(controller);
    },
    flush,
  });
}

/** Stores a stream of about `size` bytes. If storage is short or unavailable, the result is in memory. */
export type Spool = (open: () => ReadableStream<Uint8Array<ArrayBuffer>>, size: number) => Promise<Blob>;

/** If `work` rejects, its files are removed at once. */
export async function withSpool<T>(work: (spool: Spool) => Promise<T>): Promise<T> {
  const names: string[] = [];
  const toFile: Spool = async (open, size) => {
    const { quota = 0, usage = 0 } = await navigator.storage.estimate();
    if (quota - usage < size + reserve) throw new RangeError('storage is short');
    const name = randomUuid(systemRandom);
    const folder = await openFolder({ create: true });
    const file = await folder.getFileHandle(name, { create: true });
    names.push(name);
    const writable = await file.createWritable();
    await open().pipeThrough(batchWrites()).pipeTo(writable);
    return file.getFile();
  };
  await removeOldSpools();
  return navigator.locks.request(lockName, { mode: 'shared' }, async () => {
    try {
      return await work((open, size) => toFile(open, size).catch(() => new Response(open()).blob()));
    } catch (error) {
      await Promise.allSettled(names.map(async (name) => (await openFolder()).removeEntry(name)));
      throw error;
    }
  });
}
