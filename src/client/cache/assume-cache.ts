// An informer's cache with one's own doings on top: what was just written, or is about to be, counts until the informer has caught up. Upstream:
// pkg/scheduler/util/assumecache, and the stores of the persistent volume controller.
//
// Invariants: of two versions of an object the newer is given; what was assumed is forgotten once the informer tells of that version or a later one.

import type { KubernetesObject } from '../resources.ts';
import type { IndexFunction } from './indexer.ts';
import { keyOf, revisionOf } from './keys.ts';
import type { SharedInformer } from './shared-informer.ts';

export class AssumeCache<T extends KubernetesObject> {
  readonly #informer: SharedInformer<T>;
  readonly #assumed = new Map<string, T>();

  constructor(informer: SharedInformer<T>) {
    this.#informer = informer;
    const seen = (object: T) => {
      const assumed = this.#assumed.get(keyOf(object));
      if (assumed && revisionOf(object) >= revisionOf(assumed)) this.#assumed.delete(keyOf(object));
    };
    informer.addHandler({
      onAddOrUpdate: seen,
      onDelete: (object) => this.#assumed.delete(keyOf(object)),
    });
  }

  get(key: string): T | undefined {
    return this.#assumed.get(key) ?? this.#informer.lister.getByKey(key);
  }

  list(): T[] {
    const all = this.#informer.lister.list();
    return this.#assumed.size === 0 ? all : all.map((object) => this.#assumed.get(keyOf(object)) ?? object);
  }

  /** Like the informer's index, of objects as they are assumed to be; those that came to `value` only by assumption are missing. */
  byIndex(index: string, value: string): T[] {
    return this.#informer.lister.byIndex(index, value).map((object) => this.#assumed.get(keyOf(object)) ?? object);
  }

  addIndex(name: string, of: IndexFunction<T>): void {
    this.#informer.addIndex(name, of);
  }

  /** From now on the object is this one, unless the cache has a newer. One that the cache does not know yet, or no more, is not kept. */
  assume(object: T): void {
    const key = keyOf(object);
    const known = this.get(key);
    if (known && revisionOf(object) >= revisionOf(known)) this.#assumed.set(key, object);
  }

  /** Takes back what was assumed. */
  restore(key: string): void {
    this.#assumed.delete(key);
  }
}
