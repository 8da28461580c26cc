// Adds up the resources of a pod's containers. Upstream: component-helpers/resource AggregateContainerRequests.

import type { Container, PodSpec } from '../generated/types.ts';

export interface Arithmetic<T> {
  add(a: T, b: T): T;
  exceeds(amount: T, known: T | undefined): boolean;
}

export const numbers: Arithmetic<number> = { add: (a, b) => a + b, exceeds: (amount, known = 0) => amount > known };

/**
 * The pod's peak demand for each resource, which is the larger of:
 * - the sum of all app containers and sidecars;
 * - the largest sum of an init container and the sidecars that start before it.
 */
export function containerTotal<T>(
  { containers = [], initContainers = [] }: Partial<PodSpec>,
  amountsOf: (container: Container) => Map<string, T>,
  { add, exceeds }: Arithmetic<T>,
): Map<string, T> {
  const addAll = (to: Map<string, T>, more: Map<string, T>) => {
    for (const [name, amount] of more) to.set(name, to.has(name) ? add(to.get(name)!, amount) : amount);
    return to;
  };
  const maxAll = (to: Map<string, T>, other: Map<string, T>) => {
    for (const [name, amount] of other) if (exceeds(amount, to.get(name))) to.set(name, amount);
    return to;
  };
  const total = new Map<string, T>();
  const sidecars = new Map<string, T>();
  const initPeak = new Map<string, T>();
  for (const container of containers) addAll(total, amountsOf(container));
  for (const container of initContainers) {
    const amounts = amountsOf(container);
    const isSidecar = container.restartPolicy === 'Always';
    if (isSidecar) {
      addAll(total, amounts);
      addAll(sidecars, amounts);
      maxAll(initPeak, sidecars);
    } else {
      const withSidecars = addAll(amounts, sidecars);
      maxAll(initPeak, withSidecars);
    }
  }
  return maxAll(total, initPeak);
}
