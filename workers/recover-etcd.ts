// The worker that recovers or backs up a stopped etcd.

import * as Comlink from 'comlink';
import { currentData } from '../src/cluster/kubeadm/data-directory.ts';
import type { DiskNames, RecoveryWorker } from '../src/cluster/storage/etcd/recover-etcd.ts';
import type { Disk } from '../src/env/disk.ts';
import { lockDisk, openIndexedDbDisk, readIndexedDbDisk, waitForDiskLocks } from '../src/env/worker/indexeddb-disk.ts';
import { offlineBackup, planRecovery } from '../src/etcd/server/recovery.ts';

async function open(disks: DiskNames, openDisk: (name: string) => Disk | Promise<Disk>) {
  const data = new Map<string, Disk>();
  for (const [name, disk] of disks) {
    await waitForDiskLocks(disk);
    lockDisk(disk);
    data.set(name, await currentData(await openDisk(disk)));
  }
  return data;
}

const worker: RecoveryWorker = {
  backup: async (disks) => offlineBackup(await open(disks, readIndexedDbDisk)),
  async recover(disks, step) {
    const { plan, apply } = await planRecovery(await open(disks, openIndexedDbDisk));
    if (step === 'apply') await apply();
    return plan;
  },
};

Comlink.expose(worker);
