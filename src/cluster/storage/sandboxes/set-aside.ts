// The sandbox that storage format 1 set aside when another was opened: a sandbox file, and volumes beside those of the
// first sandbox.

import { hasDatabase } from '../../../env/indexeddb-connection.ts';
import { openIndexedDbDisk } from '../../../env/worker/indexeddb-disk.ts';
import { asideDisk, diskOf, firstId, volumeSetKey, volumesOf } from '../names.ts';
import { unpackSandbox } from '../sandbox-file/sandbox-file.ts';
import { siteKey } from '../site/course.ts';
import { siteStorage } from '../site/site-storage.ts';

export async function readSetAside() {
  // Only plain sites had that format.
  if (siteKey || !(await hasDatabase(asideDisk))) return undefined;
  const disk = openIndexedDbDisk(asideDisk);
  const bytes = (await disk.get('sandbox')) as Uint8Array<ArrayBuffer> | undefined;
  if (!bytes) return undefined;
  const content = await unpackSandbox(new Blob([bytes]));
  if (!('kept' in content)) return undefined;
  const volumes = volumesOf(firstId, content.kept[volumeSetKey]);
  return { bytes, content, volumes, remove: () => disk.delete('sandbox') };
}

/** The first sandbox's volume databases that are not its own. One of these sets belongs to the set-aside sandbox. */
export async function otherVolumes(): Promise<string[]> {
  const own = volumesOf(firstId, siteStorage.getItem(volumeSetKey));
  const names = (await indexedDB.databases()).map(({ name = '' }) => name);
  return names.filter((name) => name.startsWith(diskOf(firstId, 'disks')) && !name.startsWith(own));
}
