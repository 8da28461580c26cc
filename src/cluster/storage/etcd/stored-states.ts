// What is stored on the disks of etcd's members, read without starting them.

import { mountImage } from '../../../base/env/disk-image.ts';
import { readMemberState } from '../../../kubernetes/etcd/server/recovery.ts';
import type { State } from '../../../kubernetes/etcd/server/state.ts';
import type { ProcessDisks } from '../../sandbox/disk-index.ts';
import { allData } from '../../static-control-plane/data-directory.ts';
import { isEtcdMember } from '../sandbox-file/process-disks.ts';

/** The state in each data directory of each member, except those that were never written to. */
export async function* storedStates(disks: ProcessDisks = new Map()): AsyncGenerator<State> {
  for (const [process, image] of disks) {
    if (!isEtcdMember(process)) continue;
    for (const directory of await allData(mountImage(image))) {
      const state = await readMemberState(directory);
      if (state.store.currentRevision > 1) yield state;
    }
  }
}
