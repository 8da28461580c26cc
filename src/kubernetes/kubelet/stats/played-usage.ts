// Simulated usage for pods on hollow nodes, which run no processes. Annotations set the load, for example
// `usage.drydock.dev/cpu: 250m` and `usage.drydock.dev/memory: 64Mi`.
// The amount is per pod, split equally among its running containers. A missing or invalid annotation means zero.

import type { Pod } from '../../api/generated/types.ts';
import { tryParseQuantity } from '../../api/quantity.ts';

export interface PlayedUsage {
  cpuNanoCores: number;
  memoryBytes: number;
}

/** The usage per container, given the number of running containers. */
export function playedUsage(pod: Pod | undefined, containers: number): PlayedUsage {
  const amount = (resource: 'cpu' | 'memory') => {
    const text = pod?.metadata.annotations?.[`usage.drydock.dev/${resource}`];
    return Number(text === undefined ? 0n : (tryParseQuantity(text)?.nanos ?? 0n));
  };
  return {
    cpuNanoCores: Math.max(0, Math.round(amount('cpu') / containers)),
    memoryBytes: Math.max(0, Math.round(amount('memory') / 1e9 / containers)),
  };
}
