// Block devices in IndexedDB, one database each, with strict durability. Opening a disk stores a fencing token, which
// every write checks, so a previous owner can no longer change it.

import { type DBSchema, deleteDB, type IDBPDatabase } from 'idb';
import { type BlockStore, ChunkedDevice, type Chunks } from '../block-store.ts';
import { type DiskCopy, extentsOf } from '../disk-copy.ts';
import { Connection, isConnectionClosedError, reopenAttempts, reopenDelay } from '../indexeddb-connection.ts';
import { randomHex } from '../random.ts';
import { systemRandom } from '../system-random.ts';

interface Schema extends DBSchema {
  /** Chunks by number, and the current fencing token under `fencingTokenKey`. */
  chunks: { key: number; value: Uint8Array | string };
}

/** Sorts before all chunks, so range reads skip it. */
const fencingTokenKey = -1;

/** The number of chunks that a copy reads at once, and may have waiting to be written. */
const copyBatchSize = 256;

const openDisk = (name: string) => new Connection<Schema>(name, (fresh) => void fresh.createObjectStore('chunks'));

type Database = IDBPDatabase<Schema>;

/**
 * The owner's connection. If the browser closes it, it is reopened and the work is retried, so the work must be
 * idempotent. A deleted disk is not recreated.
 */
class Reconnecting {
  readonly #name: string;
  #connection: Connection<Schema>;
  /** Set once the owner has closed it or the disk has been deleted. */
  #closed = false;

  constructor(name: string, connection: Connection<Schema>) {
    this.#name = name;
    this.#connection = connection;
  }

  async use<T>(work: (database: Database) => Promise<T>): Promise<T> {
    for (let tries = 1; ; tries++) {
      const used = this.#connection;
      try {
        return await used.use(work);
      } catch (error) {
        if (this.#closed || !isConnectionClosedError(error) || tries === reopenAttempts) throw error;
        if (tries > 1) await new Promise((resolve) => setTimeout(resolve, reopenDelay));
        if (this.#connection === used && !this.#closed) this.#reopen();
      }
    }
  }

  #reopen(): void {
    this.#connection.close();
    this.#connection = new Connection<Schema>(this.#name, (_database, _old, _new, tx) => {
      // An upgrade means that the database was deleted. Aborting it keeps the disk from being recreated.
      this.#closed = true;
      tx.done.catch(() => {});
      tx.abort();
    });
  }

  close(): void {
    this.#closed = true;
    this.#connection.close();
  }
}

/** Disks whose databases begin with `prefix`. */
export function openIndexedDbBlocks(prefix: string): BlockStore {
  return {
    async open(disk) {
      const name = `${prefix}${disk}`;
      const first = openDisk(name);
      const token = await first.use(takeOver).catch((error: unknown) => {
        first.close();
        throw error;
      });
      const connection = new Reconnecting(name, first);
      const chunks: Chunks = {
        keys: () => connection.use((current) => current.getAllKeys('chunks', IDBKeyRange.lowerBound(0))),
        read: (from, to) =>
          connection.use(async (current) => {
            const range = IDBKeyRange.bound(from, to);
            const { store, done } = current.transaction('chunks');
            done.catch(() => {});
            const [keys, values] = await Promise.all([store.getAllKeys(range), store.getAll(range)]);
            return new Map(keys.map((key, i) => [key, values[i] as Uint8Array]));
          }),
        commit: (changes) =>
          connection.use(async (current) => {
            const tx = current.transaction('chunks', 'readwrite', { durability: 'strict' });
            const { done } = tx;
            done.catch(() => {});
            const storedToken = tx.store.get(fencingTokenKey);
            for (const [key, chunk] of changes) {
              if (chunk) tx.store.put(chunk, key).catch(() => {});
              else tx.store.delete(key).catch(() => {});
            }
            if ((await storedToken) !== token) {
              tx.abort();
              throw new Error(`disk ${disk} was opened by another process`);
            }
            tx.commit();
            await done;
          }),
        close: () => connection.close(),
      };
      return new ChunkedDevice(chunks);
    },
    delete: (disk) => deleteDB(`${prefix}${disk}`),
    async copy(from, to) {
      await deleteDB(`${prefix}${to}`);
      const [source, target] = [openDisk(`${prefix}${from}`), openDisk(`${prefix}${to}`)];
      try {
        await source.use((read) => target.use((written) => copyChunks(read, written)));
      } finally {
        source.close();
        target.close();
      }
    },
  };
}

/** The names of the disks whose databases begin with `prefix`. */
export async function listDisks(prefix: string): Promise<string[]> {
  const databases = await indexedDB.databases();
  return databases.flatMap(({ name }) => (name?.startsWith(prefix) ? name.slice(prefix.length) : [])).sort();
}

/** The non-empty ranges of those disks, each from a consistent snapshot. */
export async function exportDisks(prefix: string, isWanted = (_name: string) => true): Promise<DiskCopy[]> {
  const names = (await listDisks(prefix)).filter(isWanted);
  return Promise.all(
    names.map(async (name) => {
      const disk = openDisk(`${prefix}${name}`);
      return { name, ...(await disk.use(exportChunks).finally(() => disk.close())) };
    }),
  );
}

/** In one transaction, so the disk's owner cannot write meanwhile. */
async function exportChunks(database: Database): Promise<Omit<DiskCopy, 'name'>> {
  const { store, done } = database.transaction('chunks');
  done.catch(() => {});
  const keys = await store.getAllKeys(IDBKeyRange.lowerBound(0));
  const parts: Blob[] = [];
  for (let i = 0; i < keys.length; i += copyBatchSize) {
    const batch = await store.getAll(IDBKeyRange.lowerBound(keys[i]), copyBatchSize);
    parts.push(new Blob(batch as BlobPart[]));
  }
  return { extents: extentsOf(keys), bytes: new Blob(parts) };
}

/** Uses one read transaction, which blocks writers. It stays active only while it has a pending request. */
async function copyChunks(source: Database, target: Database): Promise<void> {
  const { store } = source.transaction('chunks');
  const write = async (chunks: Map<number, Uint8Array>) => {
    const tx = target.transaction('chunks', 'readwrite', { durability: 'strict' });
    for (const [key, chunk] of chunks) tx.store.put(chunk, key).catch(() => {});
    tx.commit();
    await tx.done;
  };
  let writing = { ended: true, done: Promise.resolve() };
  for (let next = 0; ;) {
    const range = IDBKeyRange.lowerBound(next);
    const [keys, values] = await Promise.all([
      store.getAllKeys(range, copyBatchSize),
      store.getAll(range, copyBatchSize),
    ]);
    // These requests only keep the read transaction active until the previous batch is written.
    while (!writing.ended) await store.getKey(next);
    await writing.done;
    if (keys.length === 0) return;
    const current = { ended: false, done: Promise.resolve() };
    current.done = write(new Map(keys.map((key, i) => [key, values[i] as Uint8Array]))).finally(() => {
      current.ended = true;
    });
    writing = current;
    next = (keys.at(-1) as number) + 1;
  }
}

/** Stores and returns a new fencing token, which is unique even if the disk was deleted and recreated. */
async function takeOver(database: Database): Promise<string> {
  const token = randomHex(systemRandom, 32);
  await database.put('chunks', token, fencingTokenKey);
  return token;
}
