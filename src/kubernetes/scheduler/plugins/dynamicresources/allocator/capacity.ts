// The capacity that a request consumes on a shareable device. Upstream: structured/internal consumable_capacity.go.

import type { CapacityRequestPolicy, CapacityRequirements, Device } from '../../../../api/generated/types.ts';
import { compareQuantity, parseQuantity, type Quantity } from '../../../../api/quantity.ts';

export type Amounts = ReadonlyMap<string, Quantity>;

/** Amounts by capacity name, or undefined if the request exceeds the capacity or violates the request policy. */
export function amountsOf({ capacity = {} }: Device, wanted: CapacityRequirements | undefined): Amounts | undefined {
  const requests = wanted?.requests ?? {};
  if (Object.keys(requests).some((name) => !Object.hasOwn(capacity, name))) return undefined;
  const amounts = new Map<string, Quantity>();
  for (const [name, { value, requestPolicy = {} }] of Object.entries(capacity)) {
    const requested = requests[name];
    const amount =
      requested === undefined ? parseQuantity(requestPolicy.default ?? value) : roundUp(requested, requestPolicy);
    if (!amount || compareQuantity(amount, value) > 0) return undefined;
    amounts.set(name, amount);
  }
  return amounts;
}

/** Rounds up to the next amount that the request policy allows. */
function roundUp(requested: string, { validRange, validValues }: CapacityRequestPolicy): Quantity | undefined {
  const amount = parseQuantity(requested);
  if (validValues) {
    const next = validValues.find((value) => compareQuantity(value, amount) >= 0);
    return next === undefined ? undefined : parseQuantity(next);
  }
  if (!validRange) return amount;
  const { max, step } = validRange;
  const least = parseQuantity(validRange.min);
  let next = compareQuantity(amount, least) < 0 ? least : amount;
  if (step !== undefined) {
    const size = parseQuantity(step);
    // Division that rounds up.
    const steps = (next.nanos - least.nanos + size.nanos - 1n) / size.nanos;
    next = { nanos: least.nanos + steps * size.nanos, format: size.format };
  }
  return max !== undefined && compareQuantity(next, max) > 0 ? undefined : next;
}
