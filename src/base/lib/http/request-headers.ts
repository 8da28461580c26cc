// A read-only substitute for Headers that is cheaper to create.
// Invariant: as in Headers, names are case-insensitive and repeated values are joined with ", ".

import { memoize } from '../memoize.ts';

const lowerCase = memoize((name) => name.toLowerCase());

export class RequestHeaders {
  readonly #values: ReadonlyMap<string, string>;

  /** `values`: by lower-case name. */
  constructor(values: ReadonlyMap<string, string>) {
    this.#values = values;
  }

  static of(pairs: readonly (readonly [string, string])[]): RequestHeaders {
    const values = new Map<string, string>();
    for (const [given, value] of pairs) {
      const name = lowerCase(given);
      const before = values.get(name);
      values.set(name, before === undefined ? value.trim() : `${before}, ${value.trim()}`);
    }
    return new RequestHeaders(values);
  }

  /** This object, typed as the Headers that a request has. */
  get asHeaders(): Headers {
    return this as unknown as Headers;
  }

  get(name: string): string | null {
    return this.#values.get(lowerCase(name)) ?? null;
  }

  has(name: string): boolean {
    return this.get(name) !== null;
  }

  forEach(each: (value: string, name: string) => void): void {
    this.#values.forEach(each);
  }

  keys(): IterableIterator<string> {
    return this.#values.keys();
  }

  values(): IterableIterator<string> {
    return this.#values.values();
  }

  entries(): IterableIterator<[string, string]> {
    return this.#values.entries();
  }

  [Symbol.iterator](): IterableIterator<[string, string]> {
    return this.#values.entries();
  }
}
