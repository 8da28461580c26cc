// The capacity that a hollow node reports.

import type { HollowNodeOptions } from '../../nodes/hollow/index.ts';
import type { NodeConfig } from '../config/config.ts';

/** The number of pods is the kubelet's option instead. */
export function hollowCapacity({ capacity, memory }: NodeConfig): HollowNodeOptions['capacity'] {
  if (capacity) return { cpu: capacity.cpu, memoryBytes: capacity.memoryBytes };
  return memory ? { memoryBytes: memory * 2 ** 20 } : {};
}
