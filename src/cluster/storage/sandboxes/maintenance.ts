// Background work on the sandboxes that this tab does not show. What fails is retried at the next page load.

import { hasDatabase } from '../../../env/indexeddb-connection.ts';
import { removeOldSpools } from '../backup/spool.ts';
import { withSandboxFiles } from '../files/files.ts';
import { asideDisk, idPrefix } from '../names.ts';
import { ifIdle } from './access.ts';
import { leftoverIds } from './commit-record.ts';
import { currentSandbox, findSandbox, keysUnder, listSandboxes, scopedKey } from './list.ts';
import { largeSettings, storeSettings } from './settings.ts';

/** Moves the files and large settings of idle sandboxes to IndexedDB. */
async function freeLocalStorage(): Promise<void> {
  // Listed once: with a sandbox for each lesson, there are thousands of keys.
  const keys = keysUnder('');
  for (const { id } of listSandboxes()) {
    if (id === currentSandbox.id) continue;
    const filePrefix = scopedKey('drydock/file/', id);
    if (keys.some((key) => key.startsWith(filePrefix))) {
      // Opening the files migrates them.
      await ifIdle(id, async () => findSandbox(id) && withSandboxFiles({ id }, () => {}));
      continue;
    }
    // A tab that runs storage format 1 could not read the archive.
    if (id.startsWith(idPrefix) && Object.keys(largeSettings(id, keys)).length > 0)
      await ifIdle(id, async () => findSandbox(id) && storeSettings(id, largeSettings(id)));
  }
}

async function collect(): Promise<void> {
  if ((await leftoverIds()).length > 0) await (await import('./delete.ts')).collectLeftovers();
}

async function migrate(): Promise<void> {
  if (await hasDatabase(asideDisk)) await (await import('./migrate.ts')).migrateSetAside();
}

export async function maintainSandboxes(): Promise<void> {
  for (const step of [removeOldSpools, collect, freeLocalStorage, migrate]) await step().catch(() => {});
}
