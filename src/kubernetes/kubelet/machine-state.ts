// State that outlives a kubelet but not its machine. Upstream reads it back from the CNI configuration and the mounts.

import type { Serial } from '../../base/lib/async/serial.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { NodeOs } from '../cri/node-os.ts';

export interface MachineState {
  podCidr?: string | undefined;
  /** Routes to other nodes' pods, by node name. */
  peers: Map<string, { podCidr: string; via: string }>;
  /** Disks in use and the UIDs of their pods, by their name in node.status. Shared volumes are not attached. */
  disks: Map<string, { name: string; shared: boolean; pods: Set<string>; work: Serial }>;
}

const states = new WeakMap<NodeOs, MachineState>();

export function machineState(os: NodeOs): MachineState {
  return getOrInsert(states, os, () => ({ peers: new Map(), disks: new Map() }));
}
