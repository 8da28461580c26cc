// Finds, by their labels, the nodes and data volumes that clusters from `drydock up` have on an engine.

import { type DockerClient, untilDone } from '../../../nodes/docker/client/client.ts';
import { clusterLabel, kindLabel, nodeLabel } from '../../../nodes/docker/client/labels.ts';
import { clusterLabelOf } from './state.ts';

export interface Inventory {
  /** The IDs of the clusters that were found. One with nodes comes first. */
  clusters: string[];
  nodes: string[];
  dataVolumes: string[];
  /** Whether the engine also has nodes of another cluster. */
  hasOtherNodes: boolean;
}

interface Resource {
  Name: string;
  Labels: Record<string, string>;
}

/**
 * Lists what belongs to the clusters whose ID starts with one of `idPrefixes`. It only reads. `drydock serve` labels its
 * clusters differently, and passes its own `toLabel`.
 */
export async function takeInventory(
  docker: DockerClient,
  idPrefixes: readonly string[],
  toLabel = clusterLabelOf,
): Promise<Inventory> {
  const filters = JSON.stringify({ label: [clusterLabel] });
  const [containers, networks, { Volumes }] = await Promise.all([
    docker.json<Resource[]>('GET', '/containers/json', { query: { all: true, filters }, ...untilDone }),
    docker.json<Resource[]>('GET', '/networks', { query: { filters }, ...untilDone }),
    docker.json<{ Volumes: Resource[] | null }>('GET', '/volumes', { query: { filters }, ...untilDone }),
  ]);
  const volumes = Volumes ?? [];
  const labelOf = ({ Labels }: Resource) => Labels[clusterLabel] ?? '';
  const isOwn = (resource: Resource) => idPrefixes.some((id) => labelOf(resource).startsWith(toLabel(id)));

  // A node may have adopted the network and volume that another cluster left, so its container decides whose it is.
  const byNode = new Map<string, Resource>();
  for (const resource of [...volumes, ...networks, ...containers])
    if (resource.Labels[kindLabel] === 'node') byNode.set(resource.Labels[nodeLabel] ?? '', resource);
  const nodes = [...byNode].filter(([, resource]) => isOwn(resource));
  const dataVolumes = volumes.filter((volume) => volume.Labels[kindLabel] === 'data' && isOwn(volume));

  const labels = [...nodes.map(([, resource]) => resource), ...dataVolumes].map(labelOf);
  return {
    clusters: [...new Set(labels)].map((label) => label.slice(toLabel('').length)),
    nodes: nodes.map(([name]) => name).sort(),
    dataVolumes: dataVolumes.map(({ Name }) => Name).sort(),
    hasOtherNodes: byNode.size > nodes.length,
  };
}
