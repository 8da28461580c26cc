// The physical network that a configuration describes.

import type { Underlay } from '../../nodes/network/underlay.ts';
import { allNodes, type ClusterConfig } from './config.ts';

/** The underlay network of a configuration, with every node powered on, and no fault. */
export const underlayOf = (config: ClusterConfig): Underlay => ({
  racks: (config.racks ?? []).map(({ name, subnet }) => ({ name, subnet, cutOff: false })),
  hosts: allNodes(config).flatMap(({ name, rack, ip }) => (rack ? [{ name, rack, ip }] : [])),
  faults: {},
});
