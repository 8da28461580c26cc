// Recovery of a stopped etcd. It runs in a worker, because only workers can open the journals.

import * as Comlink from 'comlink';
import type { RecoveryPlan } from '../../../kubernetes/etcd/server/recovery.ts';
import type { Cluster, EtcdRecovery } from '../../cluster.ts';
import { nodeOfProcess } from '../../config/config.ts';

/** Each member's name and the name of its disk. */
export type DiskNames = [string, string][];

export interface RecoveryWorker {
  recover(disks: DiskNames, step: 'plan' | 'apply'): Promise<RecoveryPlan>;
}

function inWorker<T>(call: (worker: Comlink.Remote<RecoveryWorker>) => Promise<T>): Promise<T> {
  const worker = new Worker(new URL('../../../../workers/recover-etcd.ts', import.meta.url), { type: 'module' });
  return new Promise<T>((resolve, reject) => {
    worker.onerror = (event) => reject(new Error(event.message || 'the recovery worker could not be loaded'));
    call(Comlink.wrap<RecoveryWorker>(worker)).then(resolve, reject);
  }).finally(() => worker.terminate());
}

export async function planPageRecovery(cluster: Cluster, diskOf: (member: string) => string): Promise<EtcdRecovery> {
  const members = cluster.processes().flatMap(({ name, role }) => (role === 'etcd' ? [name] : []));
  const cancel = () => {
    for (const name of members) cluster.faults.start(name);
  };
  const run = async (step: 'plan' | 'apply') => {
    // A running kubelet would restart its member.
    for (const name of members) cluster.faults.kill(nodeOfProcess(cluster.config, name)?.name ?? name);
    try {
      return await inWorker((worker) =>
        worker.recover(
          members.map((name) => [name, diskOf(name)]),
          step,
        ),
      );
    } catch (error) {
      cancel();
      throw error;
    }
  };
  const apply = async () => {
    await run('apply');
  };
  return { ...(await run('plan')), apply, cancel };
}
