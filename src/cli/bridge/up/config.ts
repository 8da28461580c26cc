// The configuration of the cluster of `drydock up`.

import { type ClusterConfig, defaultClusterConfig } from '../../../cluster/config/config.ts';
import { dockerClusterConfig } from '../../../cluster/config/docker-cluster.ts';
import type { ClusterSettings } from './settings/settings.ts';

/** PersistentVolumes are tied to the cluster's `name`, so it must never change. */
export function upConfig(name: string, { nodes, addons }: ClusterSettings): ClusterConfig {
  const config = dockerClusterConfig(nodes.length, { ...defaultClusterConfig, name, addons });
  // The first entry stands for the control plane, which has no Node.
  return { ...config, nodes: config.nodes.map((node, i) => ({ ...node, ...nodes[i - 1] })) };
}
