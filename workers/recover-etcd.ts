// The worker that recovers a stopped etcd.

import * as Comlink from 'comlink';
import type { Disk } from '../src/base/env/disk.ts';
import { lockDisk, waitForDiskLocks } from '../src/base/env/worker/disk-locks.ts';
import { pausableDisk } from '../src/base/env/worker/disk-pause.ts';
import { openIndexedDbDisk } from '../src/base/env/worker/indexeddb-disk.ts';
import { currentData } from '../src/cluster/static-control-plane/data-directory.ts';
import type { DiskNames, RecoveryWorker } from '../src/cluster/storage/etcd/recover-etcd.ts';
import { planRecovery } from '../src/kubernetes/etcd/server/recovery.ts';

async function open(disks: DiskNames) {
  const data = new Map<string, Disk>();
  for (const [name, disk] of disks) {
    await waitForDiskLocks(disk);
    lockDisk(disk);
    data.set(name, await currentData(pausableDisk(openIndexedDbDisk(disk), disk)));
  }
  return data;
}

const worker: RecoveryWorker = {
  async recover(disks, step) {
    const { plan, apply } = await planRecovery(await open(disks));
    if (step === 'apply') await apply();
    return plan;
  },
};

Comlink.expose(worker);
