// Labels that mark Docker resources as Drydock's. Resources without them are never modified, stopped or removed.

/** Its value is the node's name. The data volumes of a persistent cluster do not have it, and so outlive the node. */
export const nodeLabel = 'dev.drydock.node';
/** On a node's container, network and volumes: the owning cluster, if that is persistent. */
export const clusterLabel = 'dev.drydock.cluster';
export const kindLabel = 'dev.drydock.kind';
export const sandboxLabel = 'dev.drydock.sandbox';
/** A sandbox's IP address. */
export const addressLabel = 'dev.drydock.ip';
/** Configuration from the kubelet that statuses must return, or that of a published port, as JSON. */
export const configLabel = 'dev.drydock.config';
/** On a data volume: tells it from an earlier one of the same name. */
export const instanceLabel = 'dev.drydock.instance';
/** On a volume that has another's files for a moment (storage/protected-volumes.ts): the other's name. */
export const parkedLabel = 'dev.drydock.parked';
/** On a published port that yields to the cluster's others. */
export const preemptibleLabel = 'dev.drydock.preemptible';

/** The values of `kindLabel`. "node" is on the node's own container, network and volume. */
export type ResourceKind =
  'node' | 'sandbox' | 'container' | 'service-port' | 'host-port' | 'data' | 'mount' | 'trial' | 'cleanup';

export const labelsOf = (node: string, kind: ResourceKind) => ({
  [nodeLabel]: node,
  [kindLabel]: kind,
});

/** The engine's `filters` parameter for what belongs to a node. */
export const filtersFor = (node: string, more: Readonly<Record<string, string[]>> = {}) =>
  JSON.stringify({ ...more, label: [`${nodeLabel}=${node}`, ...(more['label'] ?? [])] });
