// The cluster of a lesson that does not run in the user's sandbox.

import { type ClusterConfig, defaultClusterConfig, kubeadmConfig, racksConfig } from '../../cluster/config/config.ts';

/** The values of `cluster` in the front matter. */
export const lessonClusters = {
  default: () => defaultClusterConfig,
  kubeadm: () => kubeadmConfig(),
  'kubeadm-ha': () => kubeadmConfig({ controlPlanes: 3 }),
  'kubeadm-1node': () => kubeadmConfig({ workers: 0, taint: false }),
  'kubeadm-2nodes': () => kubeadmConfig({ workers: 1 }),
  racks: racksConfig,
} satisfies Record<string, () => ClusterConfig>;
