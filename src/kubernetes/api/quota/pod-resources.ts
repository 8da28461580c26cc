// A pod's requests and limits for quota (component-helpers/resource PodRequests and PodLimits).

import type { Container, ContainerStatus, Pod } from '../generated/types.ts';
import { containerTotal } from '../helpers/container-total.ts';
import { addQuantity, compareQuantity, parseQuantity, type Quantity } from '../quantity.ts';

export type Amounts = Map<string, Quantity>;
type Field = 'requests' | 'limits';

export function addTo(amounts: Amounts, name: string, quantity: Quantity): void {
  const known = amounts.get(name);
  amounts.set(name, known ? addQuantity(known, quantity) : quantity);
}

export function addAll(to: Amounts, more: Amounts): void {
  for (const [name, quantity] of more) addTo(to, name, quantity);
}

const exceeds = (quantity: Quantity, known: Quantity | undefined) => !known || compareQuantity(quantity, known) > 0;

function raiseTo(to: Amounts, least: Amounts): void {
  for (const [name, quantity] of least) if (exceeds(quantity, to.get(name))) to.set(name, quantity);
}

function read(list: Record<string, string> | undefined): Amounts {
  return new Map(Object.entries(list ?? {}).map(([name, text]) => [name, parseQuantity(text)]));
}

/** One container's amounts. During a resize, the larger of the desired and actual amounts. */
function containerAmounts(
  container: Container,
  status: ContainerStatus | undefined,
  field: Field,
  isResizeInfeasible: boolean,
): Amounts {
  const desired = read(container.resources?.[field]);
  const actual = status?.resources;
  if (!actual) return desired;
  const out = isResizeInfeasible ? new Map<string, Quantity>() : desired;
  raiseTo(out, read(actual[field]));
  if (field === 'requests') raiseTo(out, read(status.allocatedResources));
  return out;
}

/**
 * The larger of all containers plus sidecars, and any init container plus the sidecars before it. Pod-level resources
 * override this. Overhead is added to requests, and to limits that are set.
 */
export function podAmounts({ spec, status }: Pick<Pod, 'spec' | 'status'>, field: Field): Amounts {
  const isResizeInfeasible = (status?.conditions ?? []).some(
    ({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible',
  );
  const statuses = new Map(
    [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].map((each) => [each.name, each]),
  );
  const amounts = (container: Container) =>
    containerAmounts(container, statuses.get(container.name), field, isResizeInfeasible);
  const total = containerTotal<Quantity>(spec, amounts, { add: addQuantity, exceeds });
  for (const [name, quantity] of read(spec.resources?.[field])) total.set(name, quantity);
  for (const [name, quantity] of read(spec.overhead))
    if (field === 'requests' || total.has(name)) addTo(total, name, quantity);
  return total;
}
