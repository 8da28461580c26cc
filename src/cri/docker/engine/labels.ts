// Which of the engine's things are a node's: those with its label. Nothing else is ever changed, stopped or removed.

/** Its value is the node's name. */
export const nodeLabel = 'dev.drydock.node';
/** On the node's container: which cluster it belongs to, if that outlives the process that made it. */
export const clusterLabel = 'dev.drydock.cluster';
/** "sandbox", "container"; the node's own container has "node". */
export const kindLabel = 'dev.drydock.kind';
export const sandboxLabel = 'dev.drydock.sandbox';
/** On a sandbox whose network is not the engine's: its address there. */
export const addressLabel = 'dev.drydock.ip';
/** What the kubelet gave and wants back, as JSON. */
export const configLabel = 'dev.drydock.config';

export const labelsOf = (node: string, kind: 'node' | 'sandbox' | 'container') => ({
  [nodeLabel]: node,
  [kindLabel]: kind,
});

/** The engine's `filters` parameter for what belongs to a node. */
export const filtersFor = (node: string, more: Readonly<Record<string, string[]>> = {}) =>
  JSON.stringify({ label: [`${nodeLabel}=${node}`], ...more });
