// A worker with a standalone etcd member, for tests and benchmarks.

import type { WorkerInit } from '../../src/base/env/worker/control.ts';
import { openIndexedDbDisk } from '../../src/base/env/worker/indexeddb-disk.ts';
import { createWorkerEnv } from '../../src/base/env/worker/worker-env.ts';
import { type MemberConfig, startEtcdMember } from '../../src/kubernetes/etcd/index.ts';

export interface EtcdWorkerStart {
  birth: WorkerInit;
  control: MessagePort;
  members: MemberConfig[];
}

self.onmessage = async (event: MessageEvent<EtcdWorkerStart>) => {
  const startTime = performance.now();
  const { birth, control, members } = event.data;
  const env = createWorkerEnv(birth, control, openIndexedDbDisk);
  try {
    await startEtcdMember(env, { name: birth.name, members });
  } catch (error) {
    // The parent is notified of errors, but not of unhandled rejections.
    reportError(error);
    return;
  }
  // The member is serving. The reported time excludes script loading.
  self.postMessage(performance.now() - startTime);
};
