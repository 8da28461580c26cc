// Appends a record for each message, to the disk that has the worker's name, and responds once it is durable.

import { pausableDisk } from '../disk-pause.ts';
import { openIndexedDbDisk } from '../indexeddb-disk.ts';

const opening = pausableDisk(openIndexedDbDisk(self.name), self.name).openLog('wal');

self.onmessage = async () => {
  const log = await opening;
  self.postMessage(await log.append(Uint8Array.of(1)));
};
