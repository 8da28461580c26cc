// Deletes sandboxes, and the leftovers of interrupted imports and deletions.
//
// Invariant: only data whose entry says "unlisted" and that has no commit record is erased, under its lock.

import { sleep } from '../../../env/clock.ts';
import { ScaledClock } from '../../../env/scaled-clock.ts';
import { deleteIndexedDbDisks } from '../../../env/worker/indexeddb-disk.ts';
import { deleteFileTree } from '../../../files/indexeddb.ts';
import { lockNameOf } from '../../browser/page-lock.ts';
import { collectPrograms } from '../learner/programs.ts';
import { filesDatabaseOf, firstId, volumeSetKey } from '../names.ts';
import { siteStorage } from '../site/site-storage.ts';
import { databasesOf } from '../stores.ts';
import { ifIdle, openElsewhereError, running, withSandboxLock } from './access.ts';
import { deleteCommitRecord, leftoverIds, relist } from './commit-record.ts';
import { currentSandbox, findSandbox, removeEntry, requireSandbox, scopedKey, unlist, unlistedIds } from './list.ts';
import { otherVolumes, readSetAside } from './set-aside.ts';
import { settingKeys } from './settings.ts';

/** Rejects if another tab has it open. After deleting the current sandbox, load another with `switchSandbox`. */
export async function deleteSandbox(id: string): Promise<void> {
  const sandbox = requireSandbox(id);
  await withSandboxLock(sandbox, async () => {
    const { pending = [] } = await navigator.locks.query();
    if (pending.some(({ name }) => name === lockNameOf(id))) throw openElsewhereError(sandbox);
    await collectPrograms([sandbox]).catch((cause) => {
      const advice = 'free some space first, for example by deleting files or another sandbox';
      throw new Error(`an assignment program in "${sandbox.title}" could not be kept: ${advice}`, { cause });
    });
    await deleteCommitRecord(id);
    unlist(id);
    running.get(id)?.halt();
    // This page still writes the current one's files and settings, so the next page erases it.
    if (id === currentSandbox.id) return;
    await erase(id);
    removeEntry(id);
  });
}

/** Erases the data of an unlisted sandbox. The caller holds its lock. */
export async function erase(id: string): Promise<void> {
  await deleteCommitRecord(id);
  const aside = id === firstId ? await readSetAside().catch(() => 'unreadable' as const) : undefined;
  // An unreadable set-aside file may be readable later, so every volume that could belong to it stays. The setting that
  // tells the volume sets apart stays too, in case this is repeated.
  const isUnreadable = aside === 'unreadable';
  let spared: string[] = [];
  if (isUnreadable) spared = await otherVolumes();
  else if (aside) spared = [aside.volumes];

  for (const key of settingKeys(id))
    if (!isUnreadable || key !== volumeSetKey) siteStorage.removeItem(scopedKey(key, id));
  await deleteFileTree(filesDatabaseOf(id));
  for (const prefix of databasesOf(id)) await deleteIndexedDbDisks(prefix, spared);
}

/**
 * Erases unfinished and deleted sandboxes, and lists complete ones that lost their entry.
 * `delay`: real ms for an entry that another tab has just written to arrive. Locks do not order localStorage.
 */
export async function collectLeftovers(delay = 2000): Promise<void> {
  const collect = async (id: string) => {
    const clock = new ScaledClock();
    await sleep(clock, delay).finally(() => clock.close());
    if (!findSandbox(id)) await relist(id);
    if (!unlistedIds().includes(id)) return;
    await erase(id);
    removeEntry(id);
  };
  const ids = (await leftoverIds()).filter((id) => id !== currentSandbox.id);
  await Promise.all(ids.map((id) => ifIdle(id, () => collect(id))));
}
