// A view of stored objects in one API version, for resources with a conversion webhook.
//
// Invariants: reads return the served version and writes use the storage version. Entries keep their etcd key and
// revision, so compare-and-swap still works. Each watch cache entry is converted once.

import { encodeForStorage, type KubeObject } from '../object.ts';
import { Entry } from './entry.ts';
import type { CommitObserver, Store, WriteResult } from './store.ts';

/** Converts between a served version and the storage version. Failures throw an ApiError. */
export interface VersionConversion {
  /** apiVersion in which objects are stored. */
  readonly storage: string;
  /** A copy of a stored object, pruned and defaulted. */
  decode(object: KubeObject): KubeObject;
  /** Converts objects of any version to the served version, preserving their order. */
  read(objects: readonly KubeObject[]): Promise<KubeObject[]>;
  /** Converts an object to the storage version. */
  store(object: KubeObject): Promise<KubeObject>;
}

const convertedEntry = ({ key, revision }: Entry, object: KubeObject, outdated: boolean) =>
  new Entry(key, revision, encodeForStorage(object), undefined, outdated);

/** The storage operations that a registry needs. */
export type ObjectStore = Pick<Store, 'get' | 'known' | 'getFromStore' | 'create' | 'replace' | 'delete'>;

export class ConvertedStore implements ObjectStore {
  readonly #store: Store;
  readonly #conversion: VersionConversion;
  readonly #converted = new WeakMap<Entry, Promise<Entry>>();

  constructor(store: Store, conversion: VersionConversion) {
    this.#store = store;
    this.#conversion = conversion;
  }

  /** Converts entries in one batch, preserving their order. */
  async view(entries: readonly Entry[]): Promise<Entry[]> {
    const missing = entries.filter((entry) => !this.#converted.has(entry));
    if (missing.length > 0) {
      const batch = this.#conversion.read(missing.map((entry) => this.#conversion.decode(entry.object)));
      for (const [i, entry] of missing.entries()) {
        const outdated = entry.outdated || entry.object.apiVersion !== this.#conversion.storage;
        const one = batch.then((objects) => convertedEntry(entry, objects[i] as KubeObject, outdated));
        // Failed conversions are not cached.
        one.catch(() => this.#converted.delete(entry));
        this.#converted.set(entry, one);
      }
    }
    return Promise.all(entries.map((entry) => this.#converted.get(entry) as Promise<Entry>));
  }

  async #one(entry: Entry | undefined): Promise<Entry | undefined> {
    return entry && (await this.view([entry]))[0];
  }

  async get(prefix: string, key: string): Promise<Entry | undefined> {
    return this.#one(await this.#store.get(prefix, key));
  }

  /** Conversion is asynchronous, so there is no synchronous cache lookup. */
  known(): undefined {
    return undefined;
  }

  async getFromStore(key: string): Promise<Entry | undefined> {
    return this.#one(await this.#store.getFromStore(key));
  }

  async create(key: string, object: KubeObject, observer?: CommitObserver): Promise<WriteResult> {
    return this.#result(await this.#store.create(key, await this.#conversion.store(object), observer), object);
  }

  async replace(previous: Entry, object: KubeObject, observer?: CommitObserver): Promise<WriteResult> {
    const stored = await this.#conversion.store(object);
    return this.#result(await this.#store.replace(previous, stored, observer), object);
  }

  async delete(previous: Entry, observer?: CommitObserver): Promise<WriteResult> {
    const result = await this.#store.delete(previous, observer);
    return 'conflict' in result ? { conflict: await this.#one(result.conflict) } : result;
  }

  async #result(result: WriteResult, written: KubeObject): Promise<WriteResult> {
    if ('conflict' in result) return { conflict: await this.#one(result.conflict) };
    return { entry: convertedEntry(result.entry, written, false) };
  }
}
