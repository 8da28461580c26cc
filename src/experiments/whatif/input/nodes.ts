// The nodes of a scenario: copies of Node objects, or generated ones.

import { zoneLabel } from '../../../cluster/config/config.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { storageLabel } from '../../../kubernetes/client/component-helpers/storage-location.ts';
import { parseResources, podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { ScenarioNode } from '../scenario.ts';

export interface NodeFlags {
  nodes?: number | undefined;
  zones?: number | undefined;
  /** In cores. */
  nodeCpu?: number | undefined;
  nodeMemoryBytes?: number | undefined;
}

export const hasNodeFlags = ({ nodes, zones, nodeCpu, nodeMemoryBytes }: NodeFlags): boolean =>
  [nodes, zones, nodeCpu, nodeMemoryBytes].some((value) => value !== undefined);

export const hostnameLabel = 'kubernetes.io/hostname';
const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

export const defaultNodeCount = 3;
const defaultSize: ScenarioNode['allocatable'] = { cpu: 8, memoryBytes: 32 * 2 ** 30, pods: 110 };

const sizeOf = ({ nodeCpu, nodeMemoryBytes }: NodeFlags): ScenarioNode['allocatable'] => ({
  cpu: nodeCpu ?? defaultSize.cpu,
  memoryBytes: nodeMemoryBytes ?? defaultSize.memoryBytes,
  pods: defaultSize.pods,
});

const kubeletLabels = (name: string) => ({
  [hostnameLabel]: name,
  'kubernetes.io/os': 'linux',
  'kubernetes.io/arch': 'amd64',
});

/** node-1, node-2 and so on, which take turns in zone-1, zone-2 and so on. */
export function generateNodes(flags: NodeFlags): ScenarioNode[] {
  const { nodes: length = defaultNodeCount, zones } = flags;
  return Array.from({ length }, (_, index) => {
    const name = `node-${index + 1}`;
    const labels = {
      ...kubeletLabels(name),
      'beta.kubernetes.io/os': 'linux',
      'beta.kubernetes.io/arch': 'amd64',
      ...(zones && { [zoneLabel]: `zone-${(index % zones) + 1}` }),
    };
    return { name, labels, taints: [], unschedulable: false, allocatable: sizeOf(flags) };
  });
}

/** A Node that was written by hand has no conditions. */
export const isNodeDown = (node: Node): boolean => (node.status?.conditions ?? []).length > 0 && !isReady(node);

/** The controllers derive these taints from the node's conditions and its cordon. */
const isDerivedTaint = (key: string) => key.startsWith('node.kubernetes.io/') && !key.endsWith('/out-of-service');

/** `flags` give the size of a Node without a status. */
export function copyNode({ metadata, spec, status }: Node, flags: NodeFlags = {}): ScenarioNode {
  const { name } = metadata;
  // Simulated volumes are on no Docker engine: bound-volumes.ts turns their location into a node affinity.
  const { [storageLabel]: _, ...labels } = metadata.labels ?? {};
  const taints = (spec?.taints ?? [])
    .filter(({ key }) => !isDerivedTaint(key))
    .map(({ key, value, effect }) => ({ key, ...(value && { value }), effect }));
  const reported = parseResources({ ...status?.capacity, ...status?.allocatable });
  const size = sizeOf(flags);
  return {
    name,
    labels: { ...kubeletLabels(name), ...labels },
    taints,
    unschedulable: spec?.unschedulable ?? false,
    allocatable: {
      cpu: (reported.get('cpu') ?? size.cpu * 1000) / 1000,
      memoryBytes: reported.get('memory') ?? size.memoryBytes,
      pods: reported.get('pods') ?? size.pods,
    },
    ...(controlPlaneLabel in labels && { controlPlane: true }),
  };
}

/** The node with what those of `pods` that run on it leave. */
export function lessRequests(node: ScenarioNode, pods: readonly Pod[]): ScenarioNode {
  const residents = pods.filter(({ spec }) => spec.nodeName === node.name).map((pod) => podRequests(pod));
  const requested = (resource: string) => residents.reduce((sum, requests) => sum + (requests.get(resource) ?? 0), 0);
  const { cpu, memoryBytes, pods: podLimit } = node.allocatable;
  const allocatable = {
    cpu: Math.max(0, Math.round(cpu * 1000) - requested('cpu')) / 1000,
    memoryBytes: Math.max(0, memoryBytes - requested('memory')),
    pods: Math.max(0, podLimit - residents.length),
  };
  return { ...node, allocatable };
}

/** As much of a Node as selectors read. */
export const asNodeObject = ({ name, labels }: ScenarioNode): Node => ({ metadata: { name, labels } }) as Node;
