// Prefers nodes with even utilization across resources, so that none is stranded when another runs out. Upstream:
// plugins/noderesources BalancedAllocation.

import { podRequests, type Resources } from '../../cache/resources.ts';
import { maxNodeScore, type Plugin, skip } from '../../framework/types.ts';
import type { ResourceSpec } from './fit.ts';

const stateKey = 'NodeResourcesBalancedAllocation';

/** Upstream's NodeResourcesBalancedAllocationArgs. */
export interface BalancedAllocationArgs {
  /** Default: cpu and memory. */
  resources?: readonly ResourceSpec[];
}

export function nodeResourcesBalancedAllocation({ resources = [] }: BalancedAllocationArgs = {}): Plugin {
  const balanced = resources.length > 0 ? resources.map(({ name = '' }) => name) : ['cpu', 'memory'];
  return {
    name: 'NodeResourcesBalancedAllocation',
    preScore(state, pod) {
      const requests = podRequests(pod);
      // A pod without requests does not affect the balance.
      if (balanced.every((name) => (requests.get(name) ?? 0) === 0)) return skip;
      state.write(stateKey, requests);
      return undefined;
    },
    signPod: (pod) => [...podRequests(pod)],
    score(state, _pod, node) {
      const requests = state.read<Resources>(stateKey);
      const shares: number[] = [];
      for (const name of balanced) {
        const capacity = node.allocatable.get(name) ?? 0;
        const used = (node.requested.get(name) ?? 0) + (requests.get(name) ?? 0);
        if (capacity > 0) shares.push(Math.min(used / capacity, 1));
      }
      return Math.floor((1 - deviation(shares)) * maxNodeScore);
    },
  };
}

/** The standard deviation. For two values, that is half their difference. */
function deviation(shares: number[]): number {
  if (shares.length < 2) return 0;
  if (shares.length === 2) return Math.abs((shares[0] as number) - (shares[1] as number)) / 2;
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return Math.sqrt(shares.reduce((sum, share) => sum + (share - mean) ** 2, 0) / shares.length);
}
