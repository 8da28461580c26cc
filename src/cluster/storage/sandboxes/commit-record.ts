// Durable proof that a sandbox was written completely. Browsers flush localStorage lazily, so a crash can lose a new
// sandbox's entry and settings while its data in IndexedDB survives.
//
// Invariant: the record is written after all of a sandbox's data, and deleted before any of it.

import { deleteIndexedDbDisks, openIndexedDbDisk, readIndexedDbDisk } from '../../../env/worker/indexeddb-disk.ts';
import { toBytes } from '../../../lib/encoding/bytes.ts';
import { dataOf } from '../names.ts';
import { sitePrefix } from '../site/course.ts';
import { siteStorage } from '../site/site-storage.ts';
import { listSandboxes, type Sandbox, scopedKey, unlistedIds, writeEntry } from './list.ts';
import { inlineSettings, type Settings } from './settings.ts';

/** The prefix keeps other sites, of any release, from recovering the sandbox as their own. */
const recordDiskOf = (id: string) => `${sitePrefix}${dataOf(id)}commit`;
const blob = 'record';

export function writeCommitRecord(sandbox: Sandbox): Promise<void> {
  const record = { sandbox, settings: inlineSettings(sandbox.id) };
  return openIndexedDbDisk(recordDiskOf(sandbox.id)).put(blob, toBytes(JSON.stringify(record)));
}

export const deleteCommitRecord = (id: string): Promise<void> => deleteIndexedDbDisks(recordDiskOf(id));

/** The sandboxes that are marked as unlisted, or that have a record but no entry. */
export async function leftoverIds(): Promise<string[]> {
  const databases = await indexedDB.databases();
  const listed = new Set(listSandboxes().map(({ id }) => id));
  const lost = databases.flatMap(({ name = '' }) => {
    const id = name.split('/').at(-2) ?? '';
    return name === recordDiskOf(id) && !listed.has(id) ? [id] : [];
  });
  return [...new Set([...unlistedIds(), ...lost])];
}

/** Restores the entry and missing settings of a sandbox that has a record. The caller holds its lock. */
export async function relist(id: string): Promise<void> {
  const disk = await readIndexedDbDisk(recordDiskOf(id));
  if (!(await disk.list()).includes(blob)) return;
  const bytes = await disk.get(blob);
  // A damaged record still proves that the sandbox is complete.
  const { sandbox, settings }: { sandbox: Sandbox; settings: Settings } = bytes
    ? JSON.parse(new TextDecoder().decode(bytes))
    : { sandbox: { id, title: 'Recovered sandbox', isolated: true, foreign: true }, settings: {} };
  for (const [key, value] of Object.entries({ ...settings, ...inlineSettings(id) }))
    siteStorage.setItem(scopedKey(key, id), value);
  writeEntry(sandbox);
}
