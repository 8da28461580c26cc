// A mock of etcd/recover-etcd.ts that runs the worker's code in this thread.

import { readIndexedDbDisk } from '../../../env/worker/indexeddb-disk.ts';
import { offlineBackup } from '../../../etcd/server/recovery.ts';
import type { DiskNames } from '../etcd/recover-etcd.ts';

export const backupOfDisks = async (disks: DiskNames): Promise<string> =>
  offlineBackup(
    new Map(await Promise.all(disks.map(async ([name, disk]) => [name, await readIndexedDbDisk(disk)] as const))),
  );
