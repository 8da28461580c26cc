// The clusters that a lesson or course can choose.

import {
  type ClusterConfig,
  defaultClusterConfig,
  kubeadmConfig,
  previousVersion,
  racksConfig,
} from '../../cluster/config/config.ts';

/** The values of `cluster` in the front matter. */
export const lessonClusters = {
  default: () => defaultClusterConfig,
  kubeadm: () => kubeadmConfig(),
  'kubeadm-ha': () => kubeadmConfig({ controlPlanes: 3 }),
  'kubeadm-1node': () => kubeadmConfig({ workers: 0, taint: false }),
  'kubeadm-2nodes': () => kubeadmConfig({ workers: 1 }),
  'kubeadm-bare': () => kubeadmConfig({ bare: true }),
  'kubeadm-bare-ha': () => kubeadmConfig({ controlPlanes: 3, bare: true }),
  'kubeadm-previous': () => kubeadmConfig({ version: previousVersion }),
  racks: racksConfig,
} satisfies Record<string, () => ClusterConfig>;
