// The sandbox that storage format 1 set aside when another was opened: a sandbox file, and volumes beside those of the
// first sandbox.

import { hasDatabase } from '../../../base/env/indexeddb-connection.ts';
import { openIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { siteKey } from '../../browser/site.ts';
import { unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { asideDisk, diskOf, firstId, volumeSetKey, volumesOf } from '../names.ts';

export async function readSetAside() {
  // Only plain sites had that format.
  if (siteKey || !(await hasDatabase(asideDisk))) return undefined;
  const bytes = (await openIndexedDbDisk(asideDisk).get('sandbox')) as Uint8Array<ArrayBuffer> | undefined;
  if (!bytes) return undefined;
  const content = await unpackSandbox(new Blob([bytes]));
  if (!('kept' in content)) return undefined;
  return { bytes, content, volumes: volumesOf(firstId, content.kept[volumeSetKey]) };
}

/** The prefixes of its volumes. An unreadable file may be readable later, so every volume could then be its own. */
export const setAsideVolumes = (): Promise<string[]> =>
  readSetAside().then(
    (aside) => (aside ? [aside.volumes] : []),
    () => [diskOf(firstId, 'disks')],
  );
