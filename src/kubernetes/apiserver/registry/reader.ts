// The reading half of a registry: the etcd keys of a resource, and which reads may come from the watch cache.

import { newNotFound } from '../../api/status.ts';
import { encodeForStorage } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import { ConvertedStore, type ObjectStore } from '../storage/converted-store.ts';
import { Entry } from '../storage/entry.ts';
import type { Store } from '../storage/store.ts';
import type { ResourceInfo } from './resource.ts';

export class RegistryReader {
  readonly resource: ResourceInfo;
  readonly store: Store;
  /** The store, in this resource's version. */
  protected readonly objects: ObjectStore;

  constructor(resource: ResourceInfo, store: Store) {
    this.resource = resource;
    this.store = store;
    this.objects = resource.conversion ? new ConvertedStore(store, resource.conversion) : store;
  }

  /** Whether stored objects need a conversion webhook to be served in this version. */
  get converts(): boolean {
    return this.objects instanceof ConvertedStore;
  }

  /** Converts stored entries to this version. Conversion errors propagate. */
  async view(entries: readonly Entry[]): Promise<readonly Entry[]> {
    return this.objects instanceof ConvertedStore ? this.objects.view(entries) : entries;
  }

  key(namespace: string, name: string): string {
    return `${this.prefixOf(namespace)}${name}`;
  }

  /** Prefix of all keys, or of one namespace's. */
  prefixOf(namespace: string): string {
    const { storagePrefix, namespaced } = this.resource;
    return namespaced && namespace !== '' ? `${storagePrefix}${namespace}/` : storagePrefix;
  }

  /** Throws NotFound. */
  async get(namespace: string, name: string, context?: RequestContext): Promise<Entry> {
    const entry = await this.find(namespace, name, context);
    if (!entry) throw newNotFound(this.resource.groupResource, name);
    return entry;
  }

  /**
   * A consistent read. A background request (one of the editor's reads or dry runs) reads the cache instead, because a
   * consistent read sends Raft messages, which can be paused.
   */
  find(namespace: string, name: string, context?: RequestContext): Promise<Entry | undefined> {
    const { storagePrefix } = this.resource;
    const key = this.key(namespace, name);
    if (!context?.background) return this.objects.get(storagePrefix, key);
    return Promise.resolve(this.store.cache.collection(storagePrefix).entries.get(key));
  }

  /** The objects of this resource that a background request assumes to exist. */
  #assumed(namespace: string, { background }: RequestContext): Entry[] {
    return (background?.assumed ?? [])
      .filter(({ kind, metadata }) => kind === this.resource.kind && (metadata.namespace ?? '') === namespace)
      .map((object) => new Entry(this.key(namespace, object.metadata.name), 0, encodeForStorage(object)));
  }

  /** For admission: reads the cache, which may lag other servers' writes, with a consistent read on a miss. */
  async lookUp(namespace: string, name: string, context: RequestContext): Promise<Entry | undefined> {
    if (context.background) {
      const assumed = this.#assumed(namespace, context).findLast(({ object }) => object.metadata.name === name);
      return assumed ?? this.find(namespace, name, context);
    }
    if (this.converts) return this.find(namespace, name);
    const recent = await this.store.recent(this.resource.storagePrefix);
    return recent?.entries.get(this.key(namespace, name)) ?? this.find(namespace, name);
  }

  /** For admission: the cached objects of a namespace. */
  async lookUpAll(namespace: string, context: RequestContext): Promise<readonly Entry[]> {
    const stored = (await this.store.recent(this.resource.storagePrefix))?.list(this.prefixOf(namespace)) ?? [];
    if (!context.background) return stored;
    // An assumed object replaces the stored one with the same key.
    const entries = [...stored, ...this.#assumed(namespace, context)];
    const byKey = new Map(entries.map((entry) => [entry.key, entry]));
    return [...byKey.values()];
  }
}
