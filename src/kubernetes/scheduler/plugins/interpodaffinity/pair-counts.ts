// Counts by topology key and value, such as "zone" -> "eu-1" -> 3. Zero counts are removed.

import { getOrInsert } from '../../../../base/lib/maps.ts';

export class PairCounts {
  readonly #byKey = new Map<string, Map<string, number>>();

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  add(key: string, value: string, amount: number): void {
    const values = getOrInsert(this.#byKey, key, () => new Map());
    const sum = (values.get(value) ?? 0) + amount;
    if (sum !== 0) values.set(value, sum);
    else values.delete(value);
    if (values.size === 0) this.#byKey.delete(key);
  }

  get(key: string, value: string): number {
    return this.#byKey.get(key)?.get(value) ?? 0;
  }

  /** The sum over all topology domains of a node with these labels. */
  at(labels: Readonly<Record<string, string>>): number {
    let sum = 0;
    for (const [key, values] of this.#byKey) {
      const value = labels[key];
      if (value !== undefined) sum += values.get(value) ?? 0;
    }
    return sum;
  }

  clone(): PairCounts {
    const copy = new PairCounts();
    for (const [key, values] of this.#byKey) copy.#byKey.set(key, new Map(values));
    return copy;
  }
}
