// Labels that mark Docker resources as a node's. Resources without them are never modified, stopped or removed.

/** Its value is the node's name. */
export const nodeLabel = 'dev.drydock.node';
/** On the node's container: the owning cluster, if that is persistent. */
export const clusterLabel = 'dev.drydock.cluster';
/** "sandbox", "container"; the node's own container has "node". */
export const kindLabel = 'dev.drydock.kind';
export const sandboxLabel = 'dev.drydock.sandbox';
/** The IP address of a sandbox whose network the engine does not manage. */
export const addressLabel = 'dev.drydock.ip';
/** Configuration from the kubelet that statuses must return, as JSON. */
export const configLabel = 'dev.drydock.config';

export const labelsOf = (node: string, kind: 'node' | 'sandbox' | 'container') => ({
  [nodeLabel]: node,
  [kindLabel]: kind,
});

/** The engine's `filters` parameter for what belongs to a node. */
export const filtersFor = (node: string, more: Readonly<Record<string, string[]>> = {}) =>
  JSON.stringify({ label: [`${nodeLabel}=${node}`], ...more });
