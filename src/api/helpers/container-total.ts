// Adds up the resources of a pod's containers. Upstream: component-helpers/resource AggregateContainerRequests.

import type { Container, PodSpec } from '../generated/types.ts';

export interface Arithmetic<T> {
  add(a: T, b: T): T;
  exceeds(amount: T, known: T | undefined): boolean;
}

export const numbers: Arithmetic<number> = { add: (a, b) => a + b, exceeds: (amount, known = 0) => amount > known };

/** By resource: the larger of all containers plus sidecars, and any init container plus the sidecars before it. */
export function containerTotal<T>(
  { containers = [], initContainers = [] }: Partial<PodSpec>,
  amountsOf: (container: Container) => Map<string, T>,
  { add, exceeds }: Arithmetic<T>,
): Map<string, T> {
  const addAll = (to: Map<string, T>, more: Map<string, T>) => {
    for (const [name, amount] of more) to.set(name, to.has(name) ? add(to.get(name)!, amount) : amount);
    return to;
  };
  const raise = (to: Map<string, T>, least: Map<string, T>) => {
    for (const [name, amount] of least) if (exceeds(amount, to.get(name))) to.set(name, amount);
    return to;
  };
  const [total, sidecars, peak] = [new Map<string, T>(), new Map<string, T>(), new Map<string, T>()];
  for (const container of containers) addAll(total, amountsOf(container));
  for (const container of initContainers) {
    const amounts = amountsOf(container);
    const isSidecar = container.restartPolicy === 'Always';
    if (isSidecar) addAll(total, amounts);
    raise(peak, isSidecar ? addAll(sidecars, amounts) : addAll(amounts, sidecars));
  }
  return raise(total, peak);
}
