// The effect of `Addon.needsLinux`: a cluster with only hollow nodes refuses the add-on, and its pods avoid those.

import type { Deployment } from '../../kubernetes/api/generated/types.ts';
import { hollowNodeLabel } from '../../kubernetes/api/helpers/hollow-node.ts';
import { nodes } from '../../kubernetes/client/resources.ts';
import type { RestClient } from '../../kubernetes/client/rest/rest-client.ts';
import type { Addon, Manifest } from '../addon.ts';
import { runtimeOf } from './mixed-nodes.ts';

/** A cluster whose nodes have not registered yet passes. */
export async function requireLinuxNode(client: RestClient, { name, needsLinux }: Addon): Promise<void> {
  if (!needsLinux) return;
  const { items } = await client.list(nodes, '');
  if (items.length > 0 && items.every((node) => runtimeOf(node) === 'hollow'))
    throw new Error(
      `${name} needs a Linux node or a Docker node, and this cluster has neither: its programs do not run on hollow nodes`,
    );
}

/** Adds a node affinity to a workload. */
export function onLinuxNodes(manifest: Manifest): Manifest {
  if (!['Deployment', 'StatefulSet', 'DaemonSet'].includes(manifest.kind)) return manifest;
  const workload = structuredClone(manifest) as Manifest & Deployment;
  const pod = workload.spec.template.spec;
  const matchExpressions = [{ key: hollowNodeLabel, operator: 'DoesNotExist' }];
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  if (pod)
    pod.affinity = { ...pod.affinity, nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  return workload;
}
