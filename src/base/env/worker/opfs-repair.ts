// Resets Chromium's count of the bytes in the origin private file system (OPFS).
//
// The count that Chromium stores misses what is written through a FileSystemSyncAccessHandle, but removing a file
// subtracts its whole size. After the browser's next start, a negative count reads as up to 4.3 GB, which is charged to
// the site's quota. opfs-folder.ts avoids that, but earlier releases did not. Only removing the root resets the count,
// with effect from the browser's next start.
//
// Invariant: the root is removed only when it is empty, so an interrupted repair loses nothing.

import { hasDatabase } from '../indexeddb-connection.ts';
import { isAnyDiskLocked } from './disk-locks.ts';
import { Reconnecting } from './indexeddb-database.ts';
import { journalFolder } from './indexeddb-disk.ts';
import { IndexedDbLog } from './indexeddb-log.ts';
import { detachJournal, journalLock, ownerOfJournal } from './journal.ts';

const ownFolders = ['journals', 'scratch'];

/** Only Chromium has `remove`. */
type Root = FileSystemDirectoryHandle & { remove(): Promise<void> };

/** Call before a cluster starts. It does nothing while another one runs, and is then left to a later page load. */
export async function repairOpfsUsage(): Promise<void> {
  await navigator.locks.request(journalLock, { ifAvailable: true }, async (lock) => {
    if (!lock || (await isAnyDiskLocked())) return;
    const root = (await navigator.storage.getDirectory()) as Root;
    const folders = await Array.fromAsync(root.keys());
    // Anything else is a backup that is being downloaded, or belongs to another application at this origin.
    if (folders.some((name) => !ownFolders.includes(name))) return;
    for (const journal of await journalFolder.list()) await moveToDatabase(journal);
    for (const name of ownFolders) await root.removeEntry(name, { recursive: true }).catch(() => {});
    if ((await Array.fromAsync(root.keys())).length === 0) await root.remove();
  });
}

async function moveToDatabase(journal: string): Promise<void> {
  const { disk, log } = ownerOfJournal(journal);
  if (!(await hasDatabase(disk))) return;
  const connection = new Reconnecting(disk);
  try {
    await detachJournal(new IndexedDbLog(connection, log, disk), journalFolder, disk);
  } finally {
    connection.close();
  }
}
