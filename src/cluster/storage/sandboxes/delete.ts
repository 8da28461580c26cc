// Deletes sandboxes, and the leftovers of interrupted imports and deletions.
//
// Invariant: data is erased only if the learner has a claim to it but no entry, and only under its lock.
// Deletions do not wait for each other, because the browser can block one for as long as it runs.

import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { waitForDiskLocks } from '../../../base/env/worker/disk-locks.ts';
import { deleteIndexedDbDisks } from '../../../base/env/worker/indexeddb-disk.ts';
import { deleteFileTree } from '../../../base/files/indexeddb.ts';
import { allEnded } from '../../../base/lib/async/all-ended.ts';
import { lockNameOf } from '../../browser/page-lock.ts';
import { sitePrefix } from '../../browser/site.ts';
import { unsavedEdits } from '../files/unsaved-edits.ts';
import { collectPrograms } from '../learner/programs.ts';
import { type LearnerDatabase, put, records } from '../learner/records.ts';
import { hasOldKeys } from '../legacy/detect.ts';
import { asideDisk, databasesOf, diskOf, filesDatabaseOf, firstId } from '../names.ts';
import { haltCluster, ifIdle, openElsewhereError, withSandboxLock } from './access.ts';
import { currentSandbox, requireSandbox } from './list.ts';
import { recordKeyOf, settingsOf } from './settings.ts';

const removingSettings = (id: string, database: LearnerDatabase) =>
  Object.keys(settingsOf(id, database)).map((key) => put('sandboxSettings', recordKeyOf(id, key), undefined));

/** Rejects if another tab has it open. After deleting the current sandbox, load another with `switchSandbox`. */
export async function deleteSandbox(id: string): Promise<void> {
  const sandbox = requireSandbox(id);
  await withSandboxLock(sandbox, async () => {
    // This tab holds the lock. A follower waits for it, and the viewers of a Docker cluster share it.
    const { held = [], pending = [] } = await navigator.locks.query();
    if ([...held, ...pending].filter(({ name }) => name === lockNameOf(id)).length > 1)
      throw openElsewhereError(sandbox);
    await collectPrograms([sandbox]).catch((cause) => {
      const advice = 'free some space first, for example by deleting files or another sandbox';
      throw new Error(`an assignment program in "${sandbox.title}" could not be kept: ${advice}`, { cause });
    });
    await records.commit([put('sandboxes', id, undefined), ...removingSettings(id, records)]);
    await haltCluster(id);
    if (hasOldKeys(sitePrefix)) await (await import('../legacy/remains.ts')).deleteOldSandbox(id);
    // This page still writes the current one's files and settings, so the next page erases it.
    if (id !== currentSandbox.id) await erase(id);
  });
}

/** Erases the data of an unlisted sandbox, and keeps the claim to it. The caller holds its lock. */
export async function eraseData(id: string): Promise<void> {
  const sharesVolumes = id === firstId && (await hasDatabase(asideDisk));
  const spared = sharesVolumes ? await (await import('../legacy/set-aside-file.ts')).setAsideVolumes() : [];
  unsavedEdits.clear(id);
  const deleteDisks = async (prefix: string) => {
    // A process also writes to other disks than its own, such as that of the images.
    await waitForDiskLocks(diskOf(id));
    await deleteIndexedDbDisks(prefix, spared);
  };
  await allEnded([deleteFileTree(filesDatabaseOf(id)), ...databasesOf(id).map(deleteDisks)]);
}

async function erase(id: string, database: LearnerDatabase = records): Promise<void> {
  await eraseData(id);
  await database.commit([...removingSettings(id, database), put('claims', id, undefined)]);
}

/** Erases unfinished and deleted sandboxes, except those that a tab still has open. */
export async function collectLeftovers(database: LearnerDatabase = records): Promise<void> {
  const isLeftover = (id: string) => !database.get('sandboxes', id);
  const ids = database.entries('claims').map(([id]) => id);
  const collect = (id: string) =>
    ifIdle(id, async () => {
      // The tab that held the lock may have just listed it.
      await database.refresh(['sandboxes']);
      if (isLeftover(id)) await erase(id, database);
    });
  await allEnded(ids.filter(isLeftover).map(collect));
}
