// The racks and the router as the cluster view shows them, at the displayed time.

import { describeRouterFaults } from '../../base/trace/router-faults.ts';
import { allNodes, type RackConfig, type WorkerNode } from '../../cluster/config/config.ts';
import { gatewayOf } from '../../nodes/network/subnet.ts';
import type { Features } from './features.ts';

export type RackDependencies = Pick<Features, 'connection' | 'diagnostics' | 'faults'>;

export interface RackView extends RackConfig {
  gateway: string;
  nodes: WorkerNode[];
  isOff: boolean;
  isCut: boolean;
}

export function viewRacks({ connection, faults }: RackDependencies): RackView[] {
  // Read first: the configuration is not reactive, and changes together with the processes.
  const killed = new Set(connection.processes.filter(({ state }) => state === 'killed').map(({ name }) => name));
  const config = connection.cluster?.config;
  if (!config?.racks) return [];
  const all = allNodes(config);
  return config.racks.map((rack) => {
    const nodes = all.filter((node) => node.rack === rack.name);
    const isOff = nodes.length > 0 && nodes.every(({ name }) => killed.has(name));
    return { ...rack, gateway: gatewayOf(rack.subnet), nodes, isOff, isCut: faults.cutOff.has(rack.name) };
  });
}

/** Empty during a troubleshooting exercise, because a router fault may be the cause that the learner must find. */
export function visibleRouterFaults({ connection, diagnostics, faults }: RackDependencies): string[] {
  if (diagnostics.onlyAsked) return [];
  if (connection.past) return describeRouterFaults(connection.past.router ?? {});
  return describeRouterFaults(faults.router);
}
