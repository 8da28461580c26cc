// Settings for headless clusters. They start quickly, and many hollow nodes may share one thread with the control plane.

import { tightLimits } from '../../../cluster/processes/kube-controller-manager.ts';
import type { ControllerManagerOptions } from '../../../kubernetes/controllers/index.ts';
import type { EtcdMemberConfig } from '../../../kubernetes/etcd/index.ts';
import type { KubeletOptions } from '../../../kubernetes/kubelet/index.ts';
import type { ServeOptions } from './options.ts';

export interface Tuning {
  etcd: Partial<EtcdMemberConfig>;
  leaderElect: boolean;
  manager: Partial<ControllerManagerOptions>;
  kubelet: Pick<KubeletOptions, 'configMapAndSecretChangeDetectionStrategy' | 'syncFrequencyMs'>;
}

/** With more nodes, kubelets get ConfigMaps and Secrets instead of watching them. */
const maxWatchingNodes = 100;
const maxUntunedNodes = 2000;

/** Members in one thread are slow or fast together, so the election timeout can be short. */
const etcd = { tick: 20, heartbeatTicks: 1, foldsHistory: false, compressesDisk: false };

export function tuningFor({ hollowNodes, viewed }: Pick<ServeOptions, 'hollowNodes' | 'viewed'>): Tuning {
  const kubelet: Tuning['kubelet'] = {
    configMapAndSecretChangeDetectionStrategy: hollowNodes > maxWatchingNodes ? 'Get' : 'Watch',
  };
  const manager = { snapshotStartDelayMs: 200 };
  // It is idle most of the time, and its elections must be slow enough to watch.
  if (viewed) return { etcd: {}, leaderElect: true, manager: { ...manager, ...tightLimits }, kubelet };
  if (hollowNodes <= maxUntunedNodes) return { etcd, leaderElect: true, manager, kubelet };
  return {
    // etcd's recommended maximum.
    etcd: { ...etcd, quotaBytes: 8 * 2 ** 30 },
    // There is no other candidate, and a renewal missed under load causes a full relist, which adds more load.
    leaderElect: false,
    // Garbage collection of a 10 GiB heap was seen to stall all heartbeats for 50 s.
    manager: { ...manager, nodeMonitorGracePeriodMs: 180_000 },
    // Resyncing 150,000 pods every minute would saturate the thread.
    kubelet: { ...kubelet, syncFrequencyMs: 1_800_000 },
  };
}
