// Disk in IndexedDB, written with strict durability: a promise resolves only when the browser has the write on disk.
// One database per process. In a worker, the newest records of a log wait in a file (journal.ts).

import { deleteDB } from 'idb';
import { allEnded } from '../../lib/async/all-ended.ts';
import { Serial } from '../../lib/async/serial.ts';
import type { Disk, Log } from '../disk.ts';
import { readWholeFile, type SegmentFolder } from '../disk-segments.ts';
import { databaseNames, hasDatabase } from '../indexeddb-connection.ts';
import { waitForDiskLocks } from './disk-locks.ts';
import { ignoreUnreadable, Reconnecting, seal, strict, unseal } from './indexeddb-database.ts';
import { IndexedDbLog } from './indexeddb-log.ts';
import { journalLock, journalsOf, ownerOfJournal, removeJournals, withJournal } from './journal.ts';
import { OpfsFolder } from './opfs-folder.ts';
import { removeFilesInWorker } from './remove-files.ts';

export const journalFolder = new OpfsFolder('journals');
const stores = ['records', 'next', 'blobs'] as const;

/** Prepended to the name of a disk that is set aside, so that replacing a sandbox does not delete it. */
export const damagedPrefix = 'damaged/';

/** The database is created on first use. */
export function openIndexedDbDisk(name: string, journals: SegmentFolder = journalFolder): Disk {
  return new IndexedDbDisk(name, journals);
}

/** A read-only view of a disk's blobs, which works when storage is full: it creates no database. */
export async function readIndexedDbDisk(name: string): Promise<Pick<Disk, 'get' | 'list' | 'put' | 'delete'>> {
  const disk = (await hasDatabase(name)) ? openIndexedDbDisk(name) : undefined;
  const refuse = () => Promise.reject(new Error(`${name} is open read-only`));
  return {
    get: async (blob) => disk?.get(blob),
    list: async () => disk?.list() ?? [],
    put: refuse,
    delete: refuse,
  };
}

/** Deletes the disks whose names start with `prefix` but not with any of `except`, once their processes have ended. */
export async function deleteIndexedDbDisks(prefix: string, except: readonly string[] = []): Promise<void> {
  // A running etcd member would write its whole state to the new disk.
  await waitForDiskLocks(prefix);
  const shouldDelete = (name: string) => name.startsWith(prefix) && !except.some((each) => name.startsWith(each));
  const owners = (await listJournals()).map((journal) => ownerOfJournal(journal).disk);
  const disks = new Set([...(await databaseNames()), ...owners].filter(shouldDelete));
  // Each disk by itself, because the browser can block a deletion for as long as it runs.
  const deleteDisk = async (name: string) => {
    await deleteDB(name);
    // Afterwards, since a database without its journal is damaged.
    if (owners.includes(name)) await deleteJournals(name);
  };
  await allEnded([...disks].map(deleteDisk));
}

const listJournals = () => journalFolder.list().catch(() => []);

/** Each removal starts a worker, so they run in turn, and one serves all the deleted disks that are waiting. */
const removals = new Serial();
const waitingDisks = new Set<string>();

function deleteJournals(disk: string): Promise<void> {
  waitingDisks.add(disk);
  return removals.run(async () => {
    const disks = new Set(waitingDisks);
    waitingDisks.clear();
    const journals = (await listJournals()).filter((name) => disks.has(ownerOfJournal(name).disk));
    if (journals.length === 0) return;
    await removeFilesInWorker(journalFolder.name, journals);
    // Whatever the worker could not remove.
    await removeJournals(journalFolder, (name) => disks.has(name));
  });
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
    const backing = new IndexedDbLog(this.connection, name, this.locate('log', name));
    return navigator.locks.request(journalLock, { mode: 'shared' }, () =>
      withJournal(backing, this.journals, this.name),
    );
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    const sealed = await this.connection.use((database) => database.get('blobs', name).catch(ignoreUnreadable));
    return unseal(sealed);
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

  locate(kind: 'blob' | 'log', name: string): string {
    return `IndexedDB database "${this.name}", ${kind} ${name}`;
  }

  async setAside(keep?: string): Promise<string> {
    const taken = new Set((await indexedDB.databases()).map(({ name }) => name));
    let n = 1;
    while (taken.has(`${damagedPrefix}${this.name}/${n}`)) n++;
    const copy = new IndexedDbDisk(`${damagedPrefix}${this.name}/${n}`, this.journals);
    // Journal IDs have array keys, which sort after the names of logs.
    const journalIds = await this.connection.use((database) => database.getAll('next', IDBKeyRange.lowerBound([])));
    // Journals come first, so that an attempt that cannot list them leaves no copy of the database.
    for (const file of await journalsOf(this.journals, this.name, journalIds))
      await copy.put(`journals/${file}`, await readWholeFile(this.journals, file));
    for (const store of stores) await this.copyStore(store, copy);
    await this.clear(keep);
    return `IndexedDB database "${copy.name}"`;
  }

  private async copyStore(store: (typeof stores)[number], to: IndexedDbDisk): Promise<void> {
    const rows = await this.connection.use(async (database) => {
      const keys = await database.getAllKeys(store);
      return Promise.all(
        keys.map(async (key) => ({ key, value: await database.get(store, key).catch(ignoreUnreadable) })),
      );
    });
    await to.connection.use(async (database) => {
      const tx = database.transaction(store, 'readwrite', strict);
      for (const { key, value } of rows) if (value !== undefined) tx.store.put(value, key).catch(() => {});
      await tx.done;
    });
  }

  wipe(): Promise<void> {
    return this.clear();
  }

  private async clear(keep?: string): Promise<void> {
    const evenIfLost = true;
    await this.connection.use(async (database) => {
      const retained = keep === undefined ? undefined : await database.get('blobs', keep);
      const tx = database.transaction(stores, 'readwrite', strict);
      for (const store of stores)
        tx.objectStore(store)
          .clear()
          .catch(() => {});
      if (retained)
        tx.objectStore('blobs')
          .put(retained, keep)
          .catch(() => {});
      await tx.done;
    }, evenIfLost);
    this.connection.acceptEmpty();
  }
}
