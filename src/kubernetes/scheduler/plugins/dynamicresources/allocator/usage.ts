// Tracks exclusive devices, the consumed capacity of shared devices, and the counters of partitionable devices.
//
// Invariant: the function returned by `take` undoes it exactly.

import type { ResourceV1ResourceClaim } from '../../../../api/generated/types.ts';
import { addQuantity, compareQuantity, parseQuantity, type Quantity, subQuantity } from '../../../../api/quantity.ts';
import type { Amounts } from './capacity.ts';
import type { Candidate, Pool } from './pools.ts';

export type Undo = () => void;

const zero: Quantity = { nanos: 0n, format: 'DecimalSI' };

export class Usage {
  /** Exclusively allocated devices. */
  readonly #exclusive = new Set<string>();
  /** Consumed capacity of shared devices, by device and capacity name. */
  readonly #consumed = new Map<string, Map<string, Quantity>>();
  /** Remaining counters, by pool and "set/counter". */
  readonly #counters = new Map<string, ReadonlyMap<string, Quantity>>();

  /** Starts from the claims' existing allocations. */
  constructor(claims: readonly ResourceV1ResourceClaim[]) {
    for (const { status } of claims)
      for (const result of status?.allocation?.devices?.results ?? []) {
        if (result.adminAccess) continue;
        const id = `${result.driver}/${result.pool}/${result.device}`;
        if (result.shareID === undefined) this.#exclusive.add(id);
        else
          this.#share(
            id,
            new Map(Object.entries(result.consumedCapacity ?? {}).map(([name, text]) => [name, parseQuantity(text)])),
          );
      }
  }

  /** A copy for one node's search. */
  clone(): Usage {
    const copy = new Usage([]);
    for (const id of this.#exclusive) copy.#exclusive.add(id);
    for (const [id, parts] of this.#consumed) copy.#consumed.set(id, new Map(parts));
    return copy;
  }

  /** Returns undefined if the device is already allocated or lacks capacity. */
  take({ id, device, pool }: Candidate, amounts: Amounts): Undo | undefined {
    if (!device.allowMultipleAllocations) {
      if (this.#exclusive.has(id)) return undefined;
      const releaseCounters = this.#consumeCounters(pool, device.consumesCounters);
      if (!releaseCounters) return undefined;
      this.#exclusive.add(id);
      return () => {
        this.#exclusive.delete(id);
        releaseCounters();
      };
    }
    const used = this.#consumed.get(id);
    for (const [name, amount] of amounts) {
      const total = addQuantity(used?.get(name) ?? zero, amount);
      const capacity = device.capacity?.[name]?.value ?? zero;
      if (compareQuantity(total, capacity) > 0) return undefined;
    }
    // Only the first share of a device consumes its counters.
    const releaseCounters = used ? () => {} : this.#consumeCounters(pool, device.consumesCounters);
    if (!releaseCounters) return undefined;
    this.#share(id, amounts);
    return () => {
      if (used) this.#consumed.set(id, used);
      else this.#consumed.delete(id);
      releaseCounters();
    };
  }

  #share(id: string, amounts: Amounts): void {
    const parts = new Map(this.#consumed.get(id));
    for (const [name, amount] of amounts) parts.set(name, addQuantity(parts.get(name) ?? zero, amount));
    this.#consumed.set(id, parts);
  }

  #consumeCounters(pool: Pool, consumes: Candidate['device']['consumesCounters'] = []): Undo | undefined {
    if (consumes.length === 0) return () => {};
    const before = this.#countersOf(pool);
    const after = subtract(before, consumes);
    for (const { counterSet, counters } of consumes)
      for (const name of Object.keys(counters)) {
        const left = after.get(`${counterSet}/${name}`);
        if (!left || left.nanos < 0n) return undefined;
      }
    this.#counters.set(pool.id, after);
    return () => this.#counters.set(pool.id, before);
  }

  /** A pool's counters minus those consumed by allocated devices. */
  #countersOf({ id, slices }: Pool): ReadonlyMap<string, Quantity> {
    const known = this.#counters.get(id);
    if (known) return known;
    let left = new Map<string, Quantity>();
    for (const { spec } of slices)
      for (const set of spec.sharedCounters ?? [])
        for (const [name, { value }] of Object.entries(set.counters))
          left.set(`${set.name}/${name}`, parseQuantity(value));
    for (const { spec } of slices)
      for (const { name, consumesCounters = [] } of spec.devices ?? [])
        if (this.#exclusive.has(`${id}/${name}`) || this.#consumed.has(`${id}/${name}`))
          left = subtract(left, consumesCounters);
    this.#counters.set(id, left);
    return left;
  }
}

function subtract(
  from: ReadonlyMap<string, Quantity>,
  consumes: NonNullable<Candidate['device']['consumesCounters']>,
): Map<string, Quantity> {
  const left = new Map(from);
  for (const { counterSet, counters } of consumes)
    for (const [name, { value }] of Object.entries(counters)) {
      const key = `${counterSet}/${name}`;
      left.set(key, subQuantity(left.get(key) ?? zero, value));
    }
  return left;
}
