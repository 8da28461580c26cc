// Deletes old data that the conversion had no room for, and that the next conversion would otherwise bring back.

import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { deleteIndexedDbDisks } from '../../../base/env/worker/indexeddb-disk.ts';
import { sitePrefix } from '../../browser/site.ts';
import { isOldDatabase, isSharedKey } from './detect.ts';
import { commitRecordOf, entriesIn, entryPrefix, readLocalStorage, settingAt, unlisted } from './stored.ts';

const remove = (key: string) => localStorage.removeItem(sitePrefix + key);

export async function deleteOldSandbox(id: string): Promise<void> {
  const values = readLocalStorage();
  const keys = Object.keys(values).filter((key) => settingAt(key)?.id === id);
  if (keys.length === 0 && !entriesIn(values).has(id)) return;
  await deleteIndexedDbDisks(commitRecordOf(id));
  keys.forEach(remove);
  // The next conversion turns this into a claim, in case the learner's could not be stored.
  localStorage.setItem(sitePrefix + entryPrefix + id, unlisted);
}

/** Everything of the first learner's. The preferences that other sites still share stay, except for extra time. */
export async function deleteOldLearner(sandboxIds: readonly string[]): Promise<void> {
  for (const id of sandboxIds) await deleteOldSandbox(id);
  for (const [key, value] of Object.entries(readLocalStorage()))
    if (!isSharedKey(key) && !(key.startsWith(entryPrefix) && value === unlisted)) remove(key);
  localStorage.removeItem('drydock/exam-extra-time');
  for (const name of await databaseNames()) if (isOldDatabase(name, sitePrefix)) await deleteIndexedDbDisks(name);
}
