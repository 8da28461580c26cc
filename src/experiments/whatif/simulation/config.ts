// The configuration of a cluster with a scenario's nodes, all hollow.

import {
  type ClusterConfig,
  defaultClusterConfig,
  type NodeConfig,
  replicasOfEach,
} from '../../../cluster/config/config.ts';
import { isReservedLabel } from '../../../kubernetes/apiserver/admission/plugins/node-restriction.ts';
import { storageLabel } from '../../../kubernetes/client/component-helpers/storage-location.ts';
import type { Scenario, ScenarioNode } from '../scenario.ts';
import { withStandInLabel } from './stand-in.ts';

/** Taints, cordons and the labels that a kubelet may not set are not part of it: they are in the stored Nodes. */
export function clusterConfigOf({ nodes }: Pick<Scenario, 'nodes'>): ClusterConfig {
  return {
    ...defaultClusterConfig,
    nodes: [{ role: 'control-plane' }, ...nodes.map(nodeConfigOf)],
    controlPlane: replicasOfEach(1),
  };
}

function nodeConfigOf({ name, labels, allocatable }: ScenarioNode): NodeConfig {
  // With this label, the kubelet would wait for a Docker engine to create each volume.
  const { [storageLabel]: _, ...otherLabels } = labels;
  const kubeletLabels = Object.fromEntries(Object.entries(otherLabels).filter(([key]) => !isReservedLabel(key)));
  return { role: 'worker', runtime: 'hollow', name, labels: withStandInLabel(kubeletLabels), capacity: allocatable };
}
