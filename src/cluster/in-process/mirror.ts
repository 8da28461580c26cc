// A parsed copy of the objects in etcd, for code that observes a simulation. It sees every revision in order, whatever
// happens to the API server and its watches.

import type { KubernetesObject, Resource } from '../../kubernetes/client/index.ts';
import type { EtcdClient } from '../../kubernetes/etcd/client/types.ts';

export interface Change {
  /** The object's current state, or its last state if it was deleted. */
  object: KubernetesObject;
  old: KubernetesObject | undefined;
  gone: boolean;
  revision: number;
}

/** "batch/db", or only the name in the namespace default and for a cluster-scoped object. */
export const qualifiedName = ({ name, namespace }: { name: string; namespace?: string }): string =>
  namespace && namespace !== 'default' ? `${namespace}/${name}` : name;

export class Mirror {
  readonly #byKey = new Map<string, KubernetesObject>();
  /** The mirrored objects, by kind, then by `qualifiedName`. */
  readonly #objects = new Map<string, Map<string, KubernetesObject>>();
  readonly #listeners: ((change: Change) => void)[] = [];

  all<T extends KubernetesObject>({ kind }: Resource<T>): T[] {
    return [...(this.#objects.get(kind)?.values() ?? [])] as T[];
  }

  get<T extends KubernetesObject>({ kind }: Resource<T>, name: string): T | undefined {
    return this.#objects.get(kind)?.get(name) as T | undefined;
  }

  onChange(listener: (change: Change) => void): void {
    this.#listeners.push(listener);
  }

  on<T extends KubernetesObject>(of: Resource<T>, listener: (object: T, old: T | undefined, gone: boolean) => void) {
    this.onChange(({ object, old, gone }) => {
      if (object.kind === of.kind) listener(object as T, old as T | undefined, gone);
    });
  }

  async follow(etcd: EtcdClient, startRevision: number, signal: AbortSignal): Promise<void> {
    for await (const { events } of etcd.watch({ key: '/registry/', rangeEnd: '/registry0', startRevision }, signal))
      for (const { type, kv } of events)
        this.#take(kv.key, type === 'delete' ? undefined : JSON.parse(kv.value), kv.modRevision);
  }

  /** Adds an object that was stored before the revision that `follow` starts at. */
  add(key: string, object: KubernetesObject): void {
    this.#take(key, object, 0);
  }

  /** `stored` is undefined for a deletion. */
  #take(key: string, stored: KubernetesObject | undefined, revision: number): void {
    const old = this.#byKey.get(key);
    const object = stored ?? old;
    const gone = !stored;
    if (!object) return;
    const { kind = '', metadata } = object;
    const name = qualifiedName(metadata);
    const objects = this.#objects.get(kind) ?? new Map<string, KubernetesObject>();
    this.#objects.set(kind, objects);
    if (gone) {
      this.#byKey.delete(key);
      objects.delete(name);
    } else {
      this.#byKey.set(key, object);
      objects.set(name, object);
    }
    for (const listener of this.#listeners) listener({ object, old, gone, revision });
  }
}
