// Requests and allocatable resources as numbers. Upstream: framework/types.go and component-helpers/resource.

import type { Container, Pod } from '../../api/generated/types.ts';
import { containerTotal, numbers } from '../../api/helpers/container-total.ts';
import { quantityMilliValue, quantityValue } from '../../api/quantity.ts';

/** Millicores for cpu, bytes or units for everything else. */
export type Resources = Map<string, number>;

/** Default requests for scoring, so that pods without requests do not all land on one node. */
const nonZeroDefaults = new Map([
  ['cpu', 100],
  ['memory', 200 * 1024 * 1024],
]);

export function parseResources(list: Record<string, string> | undefined): Resources {
  const resources: Resources = new Map();
  for (const [name, text] of Object.entries(list ?? {})) {
    resources.set(name, name === 'cpu' ? quantityMilliValue(text) : quantityValue(text));
  }
  return resources;
}

export function addResources(to: Resources, more: Resources, sign = 1): void {
  for (const [name, amount] of more) to.set(name, (to.get(name) ?? 0) + sign * amount);
}

function requestsOf(container: Container, nonZero: boolean): Resources {
  const requests = parseResources(container.resources?.requests as Record<string, string> | undefined);
  if (nonZero) for (const [name, amount] of nonZeroDefaults) if (!requests.has(name)) requests.set(name, amount);
  return requests;
}

/**
 * A pod's effective requests: the larger of all containers plus sidecars, and any init container plus the sidecars
 * started before it. Pod-level requests override that, and pod overhead is added.
 */
export function podRequests(pod: Pod, options: { nonZero?: boolean } = {}): Resources {
  const nonZero = options.nonZero ?? false;
  const total = containerTotal(pod.spec, (container) => requestsOf(container, nonZero), numbers);
  for (const [name, amount] of parseResources(pod.spec.resources?.requests as Record<string, string> | undefined))
    total.set(name, amount);
  addResources(total, parseResources(pod.spec.overhead as Record<string, string> | undefined));
  return total;
}
