// An informer's cache overlaid with this process's pending or recent writes, until the informer catches up. Upstream:
// pkg/scheduler/util/assumecache, and the stores of the persistent volume controller.
//
// Invariants: reads return the newer version; an assumed version is dropped once the informer delivers it or a later
// one.

import type { KubernetesObject } from '../resources.ts';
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

  /** Overrides the cached object, unless that is newer. An object that is not in the cache is ignored. */
  assume(object: T): void {
    const key = keyOf(object);
    const known = this.get(key);
    if (known && revisionOf(object) >= revisionOf(known)) this.#assumed.set(key, object);
  }

  /** Discards the assumed version. */
  restore(key: string): void {
    this.#assumed.delete(key);
  }
}
