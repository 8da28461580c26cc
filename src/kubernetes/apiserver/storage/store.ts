// Single-object storage: compare-and-swap writes on etcd's modRevision, and linearizable reads from the watch cache.
//
// Invariants: a write names the revision it replaces, so no update is silently lost. A read without a resourceVersion
// sees every write that any API server acknowledged before it began. Lookups for admission and for the first attempt of
// a write may be stale, though `recent` always includes this server's own writes.

import type { Clock } from '../../../base/env/clock.ts';
import type { EtcdClient } from '../../etcd/client/types.ts';
import { encodeForStorage, type KubeObject } from '../object.ts';
import type { Collection } from './collection.ts';
import { decryptionError, mustDecodeEntry, type StoredValue } from './decode.ts';
import { Entry } from './entry.ts';
import type { WatchCache } from './watch-cache.ts';

const cacheTimeoutMs = 3000;

/** Called around each commit. `before` may pause the writer at a stepping gate. */
export interface CommitObserver {
  before(key: string, object: KubeObject | undefined, previous: Entry | undefined): Promise<void> | undefined;
  after(key: string, revision: number, object: KubeObject | undefined, previous: Entry | undefined): void;
}

export type WriteResult = { entry: Entry } | { conflict: Entry | undefined };

export class Store {
  readonly etcd: EtcdClient;
  readonly cache: WatchCache;
  readonly clock: Clock;
  /** The last revision that this server wrote, by top-level key prefix. */
  readonly #written = new Map<string, number>();
  #reading: Promise<number> | undefined;
  #next: Promise<number> | undefined;

  constructor(etcd: EtcdClient, cache: WatchCache, clock: Clock) {
    this.etcd = etcd;
    this.cache = cache;
    this.clock = clock;
  }

  /** etcd's revision at some point after this call. Concurrent callers share one request. */
  currentRevision(): Promise<number> {
    if (!this.#reading) {
      this.#reading = this.#readRevision();
      return this.#reading;
    }
    // etcd may have served the in-flight request before this call, so linearizability requires the next one.
    this.#next ??= this.#reading.then(
      () => this.#advance(),
      () => this.#advance(),
    );
    return this.#next;
  }

  #advance(): Promise<number> {
    this.#next = undefined;
    this.#reading = this.#readRevision();
    return this.#reading;
  }

  async #readRevision(): Promise<number> {
    try {
      const response = await this.etcd.range({ key: '/registry/health', limit: 1, keysOnly: true });
      return response.revision;
    } finally {
      if (!this.#next) this.#reading = undefined;
    }
  }

  /** Waits until the cache has every write acknowledged before this call. Returns undefined on timeout. */
  async fresh(prefix: string): Promise<Collection | undefined> {
    const revision = await this.currentRevision();
    if (!(await this.cache.waitFor(revision, cacheTimeoutMs))) return undefined;
    return this.cache.collection(prefix);
  }

  /** Waits only for this server's own writes. Like an informer, the result may briefly lag other servers. */
  async recent(prefix: string): Promise<Collection | undefined> {
    const own = this.#written.get(familyOf(prefix)) ?? 0;
    if (this.cache.isSynced && this.cache.revision >= own) return this.cache.collection(prefix);
    if (!(await this.cache.waitFor(own, cacheTimeoutMs))) return undefined;
    return this.cache.collection(prefix);
  }

  /** The cached entry. It may be stale, which is safe for the first attempt of a compare-and-swap. */
  known(prefix: string, key: string): Entry | undefined {
    const { cache } = this;
    return cache.isSynced && !cache.undecryptable.has(key) ? cache.collection(prefix).entries.get(key) : undefined;
  }

  #wrote(key: string, revision: number): void {
    const family = familyOf(key);
    if (revision > (this.#written.get(family) ?? 0)) this.#written.set(family, revision);
  }

  /** A linearizable read of one key. */
  async get(prefix: string, key: string): Promise<Entry | undefined> {
    const collection = await this.fresh(prefix);
    if (collection && !this.cache.corrupt.has(key)) return collection.entries.get(key);
    return this.getFromStore(key);
  }

  /** A read that bypasses the cache. */
  async getFromStore(key: string): Promise<Entry | undefined> {
    const { kvs } = await this.etcd.range({ key });
    const kv = kvs[0];
    return kv && mustDecodeEntry(kv);
  }

  /** Creates a key. A conflict carries the existing entry. */
  create(key: string, object: KubeObject, observer?: CommitObserver): Promise<WriteResult> {
    return this.#put(key, object, undefined, observer);
  }

  /** Replaces `previous`. Any intervening write, even an identical one, is a conflict with the current entry. */
  replace(previous: Entry, object: KubeObject, observer?: CommitObserver): Promise<WriteResult> {
    return this.#put(previous.key, object, previous, observer);
  }

  async #put(
    key: string,
    object: KubeObject,
    previous: Entry | undefined,
    observer: CommitObserver | undefined,
  ): Promise<WriteResult> {
    const pause = observer?.before(key, object, previous);
    if (pause) await pause;
    const value = encodeForStorage(object);
    this.cache.expect(key, value);
    const response = await this.etcd.txn({
      compare: [{ target: 'modRevision', key, result: 'equal', value: previous?.revision ?? 0 }],
      success: [{ type: 'put', key, value }],
      failure: [{ type: 'range', key }],
    });
    if (!response.succeeded) {
      const kvs = response.responses[0]?.kvs;
      // A create does not need to read the object that exists.
      return { conflict: firstEntry(previous ? kvs : kvs?.filter((kv) => !decryptionError(kv))) };
    }
    const { revision } = response;
    this.#wrote(key, revision);
    observer?.after(key, revision, object, previous);
    return { entry: new Entry(key, revision, value) };
  }

  /** Deletes `previous`. The entry returned is the last state, at the revision of the deletion. */
  async delete(previous: Entry, observer?: CommitObserver): Promise<WriteResult> {
    const { key } = previous;
    const pause = observer?.before(key, undefined, previous);
    if (pause) await pause;
    const response = await this.etcd.txn({
      compare: [{ target: 'modRevision', key, result: 'equal', value: previous.revision }],
      success: [{ type: 'delete', key }],
      failure: [{ type: 'range', key }],
    });
    if (!response.succeeded) return { conflict: firstEntry(response.responses[0]?.kvs) };
    this.#wrote(key, response.revision);
    observer?.after(key, response.revision, undefined, previous);
    return { entry: new Entry(key, response.revision, previous.value) };
  }
}

/** The top-level prefix of a key: "/registry/pods/" for "/registry/pods/default/web". */
const familyOf = (key: string): string => key.slice(0, key.indexOf('/', '/registry/'.length) + 1);

function firstEntry(kvs: readonly StoredValue[] | undefined): Entry | undefined {
  const kv = kvs?.[0];
  return kv && mustDecodeEntry(kv);
}
