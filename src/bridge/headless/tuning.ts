// Settings for headless clusters. They start quickly, and many hollow nodes may share one thread with the control plane.

import type { ControllerManagerOptions } from '../../controllers/index.ts';
import type { KubeletOptions } from '../../kubelet/index.ts';

export interface Tuning {
  /** Overrides etcd's default quota. */
  quotaBytes?: number;
  leaderElect: boolean;
  manager: Pick<ControllerManagerOptions, 'nodeMonitorGracePeriodMs' | 'snapshotStartDelayMs'>;
  kubelet: Pick<KubeletOptions, 'configMapAndSecretChangeDetectionStrategy' | 'syncFrequencyMs'>;
}

/** With more nodes, kubelets get ConfigMaps and Secrets instead of watching them. */
const maxWatchingNodes = 100;
const maxUntunedNodes = 2000;

export function tuningFor(hollowNodes: number): Tuning {
  const kubelet: Tuning['kubelet'] = {
    configMapAndSecretChangeDetectionStrategy: hollowNodes > maxWatchingNodes ? 'Get' : 'Watch',
  };
  const manager = { snapshotStartDelayMs: 200 };
  if (hollowNodes <= maxUntunedNodes) return { leaderElect: true, manager, kubelet };
  return {
    // etcd's recommended maximum.
    quotaBytes: 8 * 2 ** 30,
    // There is no other candidate, and a renewal missed under load causes a full relist, which adds more load.
    leaderElect: false,
    // Garbage collection of a 10 GiB heap was seen to stall all heartbeats for 50 s.
    manager: { ...manager, nodeMonitorGracePeriodMs: 180_000 },
    // Resyncing 150,000 pods every minute would saturate the thread.
    kubelet: { ...kubelet, syncFrequencyMs: 1_800_000 },
  };
}
