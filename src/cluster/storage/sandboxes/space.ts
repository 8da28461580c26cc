// How much storage sandboxes use, and the error for when it runs out.

import { openDB } from 'idb';
import { chunkSize } from '../../../base/env/block-store.ts';
import { hasErrorName } from '../../../base/env/indexeddb-connection.ts';
import { journalFolder } from '../../../base/env/worker/indexeddb-disk.ts';
import { sizeOfJournals } from '../../../base/env/worker/journal.ts';
import { FileError } from '../../../base/files/file-system.ts';
import { sizeOfFileTree } from '../../../base/files/indexeddb.ts';
import { formatMegabytes } from '../../../base/lib/encoding/bytes.ts';
import { databasesOf, filesDatabaseOf } from '../names.ts';
import { settingsOf } from './settings.ts';

/** Matches the name of a volume's database, whose records are chunks. */
const volumeDatabase = /\/disks[^/]*\//;

export class NoSpaceError extends Error {
  override readonly name = 'NoSpaceError';
  /** Bytes, if known. */
  readonly needed: number | undefined;
  readonly free: number | undefined;

  constructor(sizes?: { needed: number; free: number }) {
    super(
      sizes
        ? `its data needs ${formatMegabytes(sizes.needed)}, but this browser has only ${formatMegabytes(sizes.free)} free for this site`
        : "no space left in this browser's storage for this site",
    );
    this.needed = sizes?.needed;
    this.free = sizes?.free;
  }
}

/** For `catch`: gives the quota errors of all stores one type. */
export function rethrowNoSpace(error: unknown): never {
  const isFull = hasErrorName(error, ['QuotaExceededError', 'FullDiskError']);
  const isFileSystemFull = error instanceof FileError && error.code === 'ENOSPC';
  if (isFull || isFileSystemFull) throw new NoSpaceError();
  throw error;
}

export async function checkSpace(needed: number): Promise<void> {
  const { usage = 0, quota = Number.POSITIVE_INFINITY } = (await navigator.storage?.estimate?.()) ?? {};
  const free = Math.max(0, quota - usage);
  if (needed > free) throw new NoSpaceError({ needed, free });
}

/** Approximate bytes, before the browser's compression. */
export async function sizeOfSandbox(id: string): Promise<number> {
  const isOwn = (disk: string) => databasesOf(id).some((prefix) => disk.startsWith(prefix));
  let size = sizeOf(Object.values(settingsOf(id)));
  size += await sizeOfJournals(journalFolder, isOwn);
  for (const { name = '' } of await indexedDB.databases()) {
    if (!isOwn(name)) continue;
    const measure = name === filesDatabaseOf(id) ? sizeOfFileTree : sizeOfDatabase;
    size += await measure(name);
  }
  return size;
}

function sizeOf(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  return Array.isArray(value) ? value.reduce((sum, each) => sum + sizeOf(each), 0) : 0;
}

async function sizeOfDatabase(name: string): Promise<number> {
  const database = await openDB(name, undefined, {
    // It was deleted meanwhile, and must not be recreated without its stores.
    upgrade(_database, _old, _new, tx) {
      tx.done.catch(() => {});
      tx.abort();
    },
  }).catch(() => undefined);
  if (!database) return 0;
  let size = 0;
  try {
    for (const store of database.objectStoreNames) {
      if (volumeDatabase.test(name)) size += (await database.count(store)) * chunkSize;
      else for await (const { value } of database.transaction(store).store) size += sizeOf(value);
    }
  } finally {
    database.close();
  }
  return size;
}
