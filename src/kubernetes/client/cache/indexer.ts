// The local cache of one resource, with secondary indices. Upstream: client-go tools/cache ThreadSafeStore and Indexer.
//
// Invariants: objects are shared by the whole process and must not be mutated (use structuredClone first); indices
// always match the objects. Lookups by key and by index cost O(result).

import { getOrInsert } from '../../../base/lib/maps.ts';
import type { KubernetesObject } from '../resources.ts';
import { keyOf } from './keys.ts';

/** Returns an object's index values, such as its node's name or its owners' UIDs. */
export type IndexFunction<T> = (object: T) => readonly string[];

/** Every informer has this index, over metadata.namespace. */
const namespaceIndex = 'namespace';

/** The read-only view that reconcilers use. */
export interface Lister<T extends KubernetesObject> {
  /** Finds an object by "namespace/name" or "name". */
  getByKey(key: string): T | undefined;
  get(namespace: string | undefined, name: string): T | undefined;
  /** All objects, or those of one namespace, in no particular order. */
  list(namespace?: string): T[];
  /** The objects indexed under `value`. Throws RangeError if there is no such index. */
  byIndex(index: string, value: string): T[];
  readonly size: number;
}

export class Indexer<T extends KubernetesObject> implements Lister<T> {
  readonly #objects = new Map<string, T>();
  readonly #functions = new Map<string, IndexFunction<T>>();
  readonly #indices = new Map<string, Map<string, Map<string, T>>>();

  constructor(indexers: Record<string, IndexFunction<T>> = {}) {
    this.addIndex(namespaceIndex, (object) => [object.metadata.namespace ?? '']);
    for (const [name, of] of Object.entries(indexers)) this.addIndex(name, of);
  }

  get size(): number {
    return this.#objects.size;
  }

  getByKey(key: string): T | undefined {
    return this.#objects.get(key);
  }

  get(namespace: string | undefined, name: string): T | undefined {
    return this.#objects.get(namespace ? `${namespace}/${name}` : name);
  }

  list(namespace = ''): T[] {
    return namespace === '' ? [...this.#objects.values()] : this.byIndex(namespaceIndex, namespace);
  }

  byIndex(index: string, value: string): T[] {
    const values = this.#indices.get(index);
    if (!values) throw new RangeError(`Index with name ${index} does not exist`);
    const found = values.get(value);
    return found ? [...found.values()] : [];
  }

  keys(): IterableIterator<string> {
    return this.#objects.keys();
  }

  /** Adds an index at any time, and indexes existing objects. Does nothing if the index exists. */
  addIndex(name: string, of: IndexFunction<T>): void {
    if (this.#functions.has(name)) return;
    this.#functions.set(name, of);
    const values = new Map<string, Map<string, T>>();
    this.#indices.set(name, values);
    for (const [key, object] of this.#objects) addToIndex(values, of(object), key, object);
  }

  /** Stores an object; returns the one it replaced. */
  set(object: T): T | undefined {
    const key = keyOf(object);
    const old = this.#objects.get(key);
    this.#objects.set(key, object);
    for (const [name, of] of this.#functions) {
      const values = this.#indices.get(name)!;
      if (old) removeFromIndex(values, of(old), key);
      addToIndex(values, of(object), key, object);
    }
    return old;
  }

  /** Removes an object by key, and returns it. */
  delete(key: string): T | undefined {
    const old = this.#objects.get(key);
    if (!old) return undefined;
    this.#objects.delete(key);
    for (const [name, of] of this.#functions) removeFromIndex(this.#indices.get(name)!, of(old), key);
    return old;
  }
}

function addToIndex<T>(values: Map<string, Map<string, T>>, under: readonly string[], key: string, object: T): void {
  for (const value of under) {
    const entry = getOrInsert(values, value, () => new Map());
    entry.set(key, object);
  }
}

function removeFromIndex<T>(values: Map<string, Map<string, T>>, under: readonly string[], key: string): void {
  for (const value of under) {
    const entry = values.get(value);
    if (!entry) continue;
    entry.delete(key);
    if (entry.size === 0) values.delete(value);
  }
}
