// File trees stored in IndexedDB, one per database.
//
// A tab works on a copy in memory, whose changes are committed in the background. Several tabs may have a tree open:
// each announces its commits on a BroadcastChannel, and the others then read them from the database.
// A page that closes before it has committed leaves its changes in a journal in localStorage (store/journal.ts), which
// the next page to open the tree replays.
//
// The trees are built on `idb`, because memfs has no IndexedDB backend, lightning-fs has no synchronous reads, and ZenFS is
// under the LGPL.

import { deleteDB } from 'idb';
import { FileTree } from './file-tree.ts';
import { Database, type Transaction } from './store/database.ts';
import { journalKeys, keepJournal, replayJournals } from './store/journal.ts';
import { StoredVolume } from './store/stored-volume.ts';
import type { VolumeOptions } from './volume.ts';

function syncWithOtherTabs(name: string, volume: StoredVolume, closed: AbortSignal): void {
  const channel = new BroadcastChannel(`files ${name}`);
  // A flush first reads what other tabs have committed, even if this tab has nothing to write.
  channel.onmessage = () => void volume.flush();
  volume.onCommit = () => {
    if (!closed.aborted) channel.postMessage(null);
  };
  closed.addEventListener('abort', () => channel.close());
}

/** Loads a tree, or creates an empty one. `close` returns at once, but pending changes are still committed. */
export async function openFileTree(name: string, options: VolumeOptions = {}): Promise<FileTree & { close(): void }> {
  const database = new Database(name);
  const volume = new StoredVolume(database, options);
  syncWithOtherTabs(name, volume, database.closed);
  try {
    await volume.load();
    await replayJournals(name, volume);
  } catch (error) {
    database.close();
    throw error;
  }
  keepJournal(name, volume, database.closed);
  return Object.assign(new FileTree(volume), { close: () => volume.close() });
}

/** Deletes the database and its journals. In a tab that still has the tree open, `sync` then fails with EIO. */
export async function deleteFileTree(name: string): Promise<void> {
  await deleteDB(name);
  for (const key of journalKeys(name)) localStorage.removeItem(key);
}

/** Reads records without loading file contents or creating the database. */
async function inspect<T>(name: string, read: (transaction: Transaction) => Promise<T[]>): Promise<T[]> {
  if (!(await indexedDB.databases()).some((each) => each.name === name)) return [];
  const database = new Database(name);
  return database.transact(read).finally(() => database.close());
}

export const pathsOfFileTree = (name: string): Promise<string[]> =>
  inspect(name, (transaction) => transaction.objectStore('entries').getAllKeys());

/** The bytes of the files, and of the deleted or overwritten versions that the trash retains. */
export async function sizeOfFileTree(name: string): Promise<number> {
  const records = await inspect<{ size: number }[]>(name, (transaction) =>
    Promise.all([transaction.objectStore('entries').getAll(), transaction.objectStore('trash').getAll()]),
  );
  return records.flat().reduce((sum, { size }) => sum + size, 0);
}
