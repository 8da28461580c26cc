// The effect of `Addon.needsLinux`: a cluster without a Linux node refuses the add-on, and its pods avoid other nodes.

import type { Deployment } from '../../api/generated/types.ts';
import { hollowNodeLabel } from '../../api/helpers/hollow-node.ts';
import { nodes } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';
import type { Addon, Manifest } from '../addon.ts';
import { runtimeOf } from './mixed-nodes.ts';

/** A cluster whose nodes have not registered yet passes. */
export async function requireLinuxNode(client: RestClient, { name, needsLinux }: Addon): Promise<void> {
  if (!needsLinux) return;
  const { items } = await client.list(nodes, '');
  if (items.length > 0 && !items.some((node) => runtimeOf(node) === 'crun'))
    throw new Error(
      `${name} needs a Linux node, and this cluster has none: its programs do not run on hollow nodes or Docker hosts`,
    );
}

/** Adds a node affinity to a workload. Docker hosts have another architecture. */
export function onLinuxNodes(manifest: Manifest): Manifest {
  if (!['Deployment', 'StatefulSet', 'DaemonSet'].includes(manifest.kind)) return manifest;
  const workload = structuredClone(manifest) as Manifest & Deployment;
  const pod = workload.spec.template.spec;
  const matchExpressions = [
    { key: 'kubernetes.io/arch', operator: 'In', values: ['386'] },
    { key: hollowNodeLabel, operator: 'DoesNotExist' },
  ];
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  if (pod)
    pod.affinity = { ...pod.affinity, nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  return workload;
}
