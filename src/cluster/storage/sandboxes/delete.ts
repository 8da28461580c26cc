// Deletes sandboxes, and the leftovers of interrupted imports and deletions.
//
// Invariant: data is erased only if the learner has a claim to it but no entry, and only under its lock.

import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { deleteIndexedDbDisks } from '../../../base/env/worker/indexeddb-disk.ts';
import { deleteFileTree } from '../../../base/files/indexeddb.ts';
import { lockNameOf } from '../../browser/page-lock.ts';
import { sitePrefix } from '../../browser/site.ts';
import { unsavedEdits } from '../files/unsaved-edits.ts';
import { collectPrograms } from '../learner/programs.ts';
import { type LearnerDatabase, put, records } from '../learner/records.ts';
import { hasOldKeys } from '../legacy/detect.ts';
import { asideDisk, databasesOf, filesDatabaseOf, firstId } from '../names.ts';
import { ifIdle, openElsewhereError, running, withSandboxLock } from './access.ts';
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
    running.get(id)?.halt();
    if (hasOldKeys(sitePrefix)) await (await import('../legacy/remains.ts')).deleteOldSandbox(id);
    // This page still writes the current one's files and settings, so the next page erases it.
    if (id !== currentSandbox.id) await erase(id);
  });
}

/** Erases the data of an unlisted sandbox, and keeps the claim to it. The caller holds its lock. */
export async function eraseData(id: string): Promise<void> {
  const sharesVolumes = id === firstId && (await hasDatabase(asideDisk));
  const spared = sharesVolumes ? await (await import('../legacy/set-aside-file.ts')).setAsideVolumes() : [];
  await deleteFileTree(filesDatabaseOf(id));
  unsavedEdits.clear(id);
  for (const prefix of databasesOf(id)) await deleteIndexedDbDisks(prefix, spared);
}

async function erase(id: string, database: LearnerDatabase = records): Promise<void> {
  await eraseData(id);
  await database.commit([...removingSettings(id, database), put('claims', id, undefined)]);
}

/** Erases unfinished and deleted sandboxes, except those that a tab still has open. */
export async function collectLeftovers(database: LearnerDatabase = records): Promise<void> {
  const isLeftover = (id: string) => !database.get('sandboxes', id);
  const ids = database.entries('claims').map(([id]) => id);
  for (const id of ids.filter(isLeftover))
    await ifIdle(id, async () => {
      // The tab that held the lock may have just listed it.
      await database.refresh(['sandboxes']);
      if (isLeftover(id)) await erase(id, database);
    });
}
