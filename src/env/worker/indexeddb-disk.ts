// Disk in IndexedDB, written with strict durability: a promise resolves only when the browser has the write on disk. One database per process.
// In a worker, the newest records of a log wait in a file (journal.ts).
//
// Records and blobs carry a checksum (four bytes in front), since a database that survives a power cut may still hold what a failing disk made of it; reading stops at
// a last record that is not right.

import { type DBSchema, deleteDB, type IDBPDatabase } from 'idb';
import { CorruptLogError, type Disk, FullDiskError, type Log, type LogRecord, LostDiskError } from '../disk.ts';
import { checksum, isIntact } from '../disk-checksum.ts';
import type { SegmentFolder } from '../disk-segments.ts';
import { Connection, isNamed, isOfClosedConnection, reopenPause, reopenTries } from './indexeddb-connection.ts';
import { type HomeLog, removeJournals, withJournal } from './journal.ts';
import { OpfsFolder } from './opfs-folder.ts';

interface Schema extends DBSchema {
  /** Key [log, index]. */
  records: { key: [string, number]; value: Uint8Array };
  /** The next index of a log whose records were dropped; under [log, 'journal'], the number of its journal. */
  next: { key: string | [string, 'journal']; value: number };
  blobs: { key: string; value: Uint8Array };
}

type Database = IDBPDatabase<Schema>;
const strict = { durability: 'strict' } as const;

/** Records read in one request while opening. */
const readBatch = 256;

const journalFolder: SegmentFolder = new OpfsFolder('journals');

/** The disk of that name; the database is made when it is first used. */
export function openIndexedDbDisk(name: string, journals = journalFolder): Disk {
  return new IndexedDbDisk(name, journals);
}

/** Notes that this thread writes to the disk as long as it lives, which may be a while after it was terminated. */
export function holdDisk(name: string): void {
  void navigator.locks.request(`disk ${name}`, () => new Promise(() => {}));
}

/** Resolves when every thread that held one of these disks has ended. */
async function released(prefix: string): Promise<void> {
  const { held = [] } = await navigator.locks.query();
  const names = held.flatMap(({ name }) => (name?.startsWith(`disk ${prefix}`) ? [name] : []));
  await Promise.all(names.map((name) => navigator.locks.request(name, () => {})));
}

/** Deletes, once their processes have ended, every disk whose name begins with `prefix`, but for those whose name begins with one of `except`. */
export async function deleteIndexedDbDisks(prefix: string, except: readonly string[] = []): Promise<void> {
  // a member of the store that still ran would write all it knows to the new disk
  await released(prefix);
  const goes = (name: string) => name.startsWith(prefix) && !except.some((each) => name.startsWith(each));
  const databases = await indexedDB.databases();
  await Promise.all(
    databases.map(async ({ name }) => {
      if (name && goes(name)) await deleteDB(name);
    }),
  );
  await removeJournals(journalFolder, goes);
}

function seal(data: Uint8Array): Uint8Array {
  const out = new Uint8Array(4 + data.length);
  new DataView(out.buffer).setUint32(0, checksum(data));
  out.set(data, 4);
  return out;
}

function unseal(sealed: Uint8Array): Uint8Array | undefined {
  const data = sealed.subarray(4);
  if (sealed.length < 4) return undefined;
  const sum = new DataView(sealed.buffer, sealed.byteOffset).getUint32(0);
  return isIntact(data, sum) ? data : undefined;
}

/** One database. When the browser closes the connection, it is opened again and the work done once more, so each piece of work must be one that may be done twice. */
class Reconnecting {
  readonly #name: string;
  #connection: Connection<Schema> | undefined;
  #known = false;
  #lost = false;

  constructor(name: string) {
    this.#name = name;
  }

  async use<T>(work: (database: Database) => Promise<T>, evenLost = false): Promise<T> {
    for (let tries = 1; ; tries++) {
      this.#connection ??= this.#connect();
      const used = this.#connection;
      try {
        const result = await used.use((database) => {
          if (this.#lost && !evenLost) throw new LostDiskError(this.#name);
          return work(database);
        });
        this.#known = true;
        return result;
      } catch (error) {
        if (isNamed(error, ['QuotaExceededError'])) throw new FullDiskError(await storageUse());
        if (!isOfClosedConnection(error) || tries === reopenTries) throw error;
        used.close();
        if (this.#connection === used) this.#connection = undefined;
        if (tries > 1) await new Promise((resolve) => setTimeout(resolve, reopenPause));
      }
    }
  }

  /** Whether it is still the database that was written to, as far as can be told without asking. */
  get isUndisturbed(): boolean {
    return !this.#lost && this.#connection?.isOpen === true;
  }

  /** An empty database is what is wanted. */
  forgive(): void {
    this.#lost = false;
  }

  #connect(): Connection<Schema> {
    return new Connection<Schema>(this.#name, (database) => {
      this.#lost = this.#known;
      database.createObjectStore('records');
      database.createObjectStore('next');
      database.createObjectStore('blobs');
    });
  }
}

/** "12 of 60 MB used", as far as the browser says. */
async function storageUse(): Promise<string> {
  const megabytes = (bytes = 0) => Math.round(bytes / 1e6);
  const estimate = await globalThis.navigator?.storage?.estimate().catch(() => undefined);
  return estimate ? `${megabytes(estimate.usage)} of ${megabytes(estimate.quota)} MB used` : '';
}

class IndexedDbDisk implements Disk {
  private readonly connection: Reconnecting;
  private readonly name: string;
  private readonly journals: SegmentFolder;

  constructor(name: string, journals: SegmentFolder) {
    this.connection = new Reconnecting(name);
    this.name = name;
    this.journals = journals;
  }

  openLog(name: string): Promise<Log> {
    return withJournal(new IndexedDbLog(this.connection, name), this.journals, this.name);
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    const sealed = await this.connection.use((database) => database.get('blobs', name));
    return sealed && unseal(sealed);
  }

  put(name: string, value: Uint8Array): Promise<void> {
    const sealed = seal(value);
    return this.connection.use(async (database) => {
      const tx = database.transaction('blobs', 'readwrite', strict);
      tx.store.put(sealed, name).catch(() => {});
      tx.commit();
      await tx.done;
    });
  }

  delete(name: string): Promise<void> {
    return this.connection.use(async (database) => {
      const tx = database.transaction('blobs', 'readwrite', strict);
      tx.store.delete(name).catch(() => {});
      await tx.done;
    });
  }

  async list(): Promise<string[]> {
    return (await this.connection.use((database) => database.getAllKeys('blobs'))).sort();
  }

  async wipe(): Promise<void> {
    const stores = ['records', 'next', 'blobs'] as const;
    await this.connection.use(async (database) => {
      const tx = database.transaction(stores, 'readwrite', strict);
      for (const store of stores)
        tx.objectStore(store)
          .clear()
          .catch(() => {});
      await tx.done;
    }, true);
    this.connection.forgive();
  }
}

class IndexedDbLog implements HomeLog {
  private readonly connection: Reconnecting;
  readonly name: string;
  next = 1;

  constructor(connection: Reconnecting, name: string) {
    this.connection = connection;
    this.name = name;
  }

  async findEnd(): Promise<void> {
    this.next = await this.connection.use(async (database) => {
      const all = IDBKeyRange.bound([this.name, 0], [this.name, Infinity]);
      const cursor = await database.transaction('records').store.openKeyCursor(all, 'prev');
      const noted = (await database.get('next', this.name)) ?? 1;
      return Math.max(noted, cursor ? (cursor.key[1] as number) + 1 : 1);
    });
  }

  async read(): Promise<LogRecord[]> {
    const out: LogRecord[] = [];
    for (let from = 0; ; ) {
      const range = IDBKeyRange.bound([this.name, from], [this.name, Infinity]);
      const [keys, values] = await this.connection.use((database) => {
        const { store } = database.transaction('records');
        return Promise.all([store.getAllKeys(range, readBatch), store.getAll(range, readBatch)]);
      });
      for (let i = 0; i < keys.length; i++) {
        const index = (keys[i] as [string, number])[1];
        const data = unseal(values[i] as Uint8Array);
        if (!data) {
          // appends end one after another, so only the last record can be torn
          if (i < keys.length - 1 || index < this.next - 1) throw new CorruptLogError(this.name, index);
          await this.dropFrom(index);
          return out;
        }
        out.push({ index, data });
        from = index + 1;
      }
      if (keys.length < readBatch) return out;
    }
  }

  async append(data: Uint8Array): Promise<number> {
    const index = this.next++;
    await this.put(index, [data]);
    return index;
  }

  async appendAll(records: readonly Uint8Array[]): Promise<void> {
    await this.put(this.next, records);
    this.next += records.length;
  }

  private put(first: number, records: readonly Uint8Array[]): Promise<void> {
    const sealed = records.map(seal);
    return this.connection.use(async (database) => {
      const tx = database.transaction('records', 'readwrite', strict);
      for (const [at, each] of sealed.entries()) tx.store.put(each, [this.name, first + at]).catch(() => {});
      tx.commit();
      await tx.done;
    });
  }

  get isUndisturbed(): boolean {
    return this.connection.isUndisturbed;
  }

  journal(): Promise<number | undefined> {
    return this.connection.use((database) => database.get('next', [this.name, 'journal']));
  }

  noteJournal(number: number): Promise<void> {
    return this.connection.use(async (database) => {
      const tx = database.transaction('next', 'readwrite', strict);
      tx.store.put(number, [this.name, 'journal']).catch(() => {});
      await tx.done;
    });
  }

  dropBefore(first: number): Promise<void> {
    return this.drop(IDBKeyRange.bound([this.name, 0], [this.name, first], false, true));
  }

  dropFrom(first: number): Promise<void> {
    return this.drop(IDBKeyRange.bound([this.name, first], [this.name, Infinity]));
  }

  private drop(range: IDBKeyRange): Promise<void> {
    return this.connection.use(async (database) => {
      const tx = database.transaction(['records', 'next'], 'readwrite', strict);
      tx.objectStore('records')
        .delete(range)
        .catch(() => {});
      tx.objectStore('next')
        .put(this.next, this.name)
        .catch(() => {});
      await tx.done;
    });
  }

  /** The database stays open with its disk. */
  close(): void {}
}
