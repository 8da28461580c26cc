// Adds and removes nodes of the page's cluster.
//
// Invariants: nodes are named by position, so only the last can be added or removed; Docker hosts come last.

import { apiPath } from '../../kubernetes/api/paths.ts';
import type { Cluster, NodePool } from '../cluster.ts';
import {
  type ClusterConfig,
  limits,
  nodesInRack,
  rackCapacity,
  withoutExternalHosts,
  workerNodes,
} from '../config/config.ts';
import { readResources } from '../config/node-resources.ts';
import type { WorkerCluster } from './worker-cluster.ts';

type Changeable = Pick<WorkerCluster, 'config' | 'addNode' | 'removeNode' | 'fetch'> & Pick<Cluster, 'faults'>;

/** `keep` stores the configuration for the next visit. */
export function nodePoolOf(cluster: Changeable, keep: (config: ClusterConfig) => void): NodePool {
  let leaving: string | undefined;
  const last = () => workerNodes(cluster.config).at(-1)?.name ?? '';

  /** The racks with a free address, emptiest first. */
  function racksWithCapacity(): string[] {
    const size = (rack: string) => nodesInRack(cluster.config, rack).length;
    const racks = (cluster.config.racks ?? []).filter((rack) => size(rack.name) < rackCapacity(rack));
    return racks.map(({ name }) => name).sort((a, b) => size(a) - size(b));
  }

  function whyNotIn(rack: string | undefined): string | undefined {
    const { racks } = cluster.config;
    if (rack === undefined)
      return racks && racksWithCapacity().length === 0 ? 'No rack has a free IP address' : undefined;
    if (!racks?.some(({ name }) => name === rack)) return `There is no rack ${JSON.stringify(rack)}`;
    return racksWithCapacity().includes(rack) ? undefined : `The subnet of ${rack} has no free IP address`;
  }

  /** A hollow node may have been given any name. */
  function isNextNameTaken(): boolean {
    const { config } = cluster;
    const names = workerNodes({ ...config, nodes: [...config.nodes, { role: 'worker' }] }).map(({ name }) => name);
    return new Set(names).size < names.length;
  }

  function whyNot(change: 'add' | 'remove', rack?: string): string | undefined {
    const workers = workerNodes(cluster.config);
    if (leaving) return `${leaving} is being removed`;
    if (workers.some(({ runtime }) => runtime === 'docker')) return 'Remove the Docker hosts first';
    if (change === 'remove') return workers.length > 1 ? undefined : 'At least one node is required';
    if (isNextNameTaken()) return 'The name of the next node is already in use';
    const machines = workers.filter(({ runtime }) => runtime !== 'hollow').length;
    if (machines >= limits.linuxNodes) return `The limit is ${limits.linuxNodes} Linux nodes`;
    return workers.length >= limits.nodes ? `The limit is ${limits.nodes} nodes` : whyNotIn(rack);
  }

  function checkAllowed(change: 'add' | 'remove', rack?: string): void {
    const why = whyNot(change, rack);
    if (why) throw new Error(why);
  }

  return {
    whyNot,
    add({ resources, rack = racksWithCapacity()[0] } = {}) {
      checkAllowed('add', rack);
      const errors: string[] = [];
      const offered = readResources(resources, 'resources', errors);
      if (errors.length > 0) throw new Error(errors.join('; '));
      cluster.addNode({ role: 'worker', ...offered, ...(rack && { rack }) });
      keep(withoutExternalHosts(cluster.config));
      return last();
    },
    async remove() {
      checkAllowed('remove');
      const name = last();
      leaving = name;
      // The node is killed before its Node is deleted, or its kubelet would register it again.
      cluster.faults.kill(name);
      try {
        const response = await cluster.fetch(apiPath`/api/v1/nodes/${name}`, { method: 'DELETE' });
        if (!response.ok && response.status !== 404) throw new Error((await response.json()).message);
        if (last() !== name) throw new Error(`${last()} was added in the meantime`);
      } catch (error) {
        cluster.faults.start(name);
        throw error;
      } finally {
        leaving = undefined;
      }
      cluster.removeNode();
      keep(withoutExternalHosts(cluster.config));
      return name;
    },
  };
}
