// The watch cache: an in-memory copy of etcd, updated by a single watch on the whole key space. Because all resources
// share that stream, an idle resource is as fresh as a busy one and its bookmarks carry the same revision.
//
// Invariants: `revision` never decreases while the cache is synced. Every event up to `revision` is applied and
// dispatched to watchers before `revision` is announced.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { prefixRangeEnd } from '../../etcd/bytes.ts';
import { type EtcdClient, EtcdError, type WatchResponse } from '../../etcd/client/types.ts';
import { grpc } from '../../etcd/errors.ts';
import { Collection } from './collection.ts';
import { canonicalStart, decodeEntry, decryptionError, entryOf, type StoredValue } from './decode.ts';
import type { Entry } from './entry.ts';

const root = '/registry/';
const pageSize = 2000;
/** Above this many keys, startup checks only the start of each value, because parsing them all is slow. */
const maxParsedKeys = 5000;
const maxExpected = 1024;
const initialBackoffMs = 50;
const maxBackoffMs = 2000;
/** etcd's notation for the whole key space. */
const allKeys = { key: '\0', rangeEnd: '\0' };

interface Waiter {
  revision: number;
  resolve: (reached: boolean) => void;
}

export class WatchCache {
  readonly #etcd: EtcdClient;
  readonly #clock: Clock;
  readonly #trustsValues: boolean;
  readonly #collections = new Map<string, Collection>();
  /** Entries without a collection, kept so that a resource added later (a CRD) finds its objects. */
  readonly #unclaimed = new Map<string, Entry>();
  readonly #stopped = new AbortController();
  /** Keys that cannot be decoded. Their last valid state stays cached, so dependents are not garbage collected. */
  readonly corrupt = new Set<string>();
  /** Errors by key. What a retained key decrypts stays cached for the server's own use, and clients get the error. */
  readonly undecryptable = new Map<string, string>();
  readonly #expected = new Map<string, string>();
  #revision = 0;
  #waiters: Waiter[] = [];
  #listeners = new Set<() => void>();
  #ready: Promise<void>;
  #markReady: () => void = () => {};
  /** Whether the cache is synced. False before the initial list and during a relist. */
  isSynced = false;
  /** The number of full lists so far. */
  fills = 0;

  /** With `trustsValues`, the initial list checks only the start of each value. */
  constructor(etcd: EtcdClient, clock: Clock, { trustsValues = false } = {}) {
    this.#trustsValues = trustsValues;
    this.#etcd = etcd;
    this.#clock = clock;
    this.#ready = new Promise((resolve) => {
      this.#markReady = resolve;
    });
  }

  get revision(): number {
    return this.#revision;
  }

  /** Lists and watches etcd, retrying until stopped. Resolves when the cache is synced. */
  start(): Promise<void> {
    void this.#run();
    return this.#ready;
  }

  stop(): void {
    this.#stopped.abort();
    for (const collection of this.#collections.values()) collection.cutAll();
    for (const waiter of this.#waiters.splice(0)) waiter.resolve(false);
  }

  /** The collection of a resource, by its key prefix ("/registry/pods/"). */
  collection(prefix: string): Collection {
    let found = this.#collections.get(prefix);
    if (!found) {
      found = new Collection(this.#revision);
      this.#collections.set(prefix, found);
      const claimed = [...this.#unclaimed.values()].filter((entry) => entry.key.startsWith(prefix));
      for (const entry of claimed) {
        found.fill(entry);
        this.#unclaimed.delete(entry.key);
      }
    }
    return found;
  }

  /** Drops the collection of a resource that is no longer served, and terminates its watchers. */
  drop(prefix: string): void {
    const gone = this.#collections.get(prefix);
    if (!gone) return;
    this.#collections.delete(prefix);
    gone.cutAll();
    for (const entry of gone.entries.values()) this.#unclaimed.set(entry.key, entry);
  }

  /** Called after each batch of events, when `revision` has advanced. */
  onAdvance(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves true once the cache has reached `revision`, false if it has not within `milliseconds`. */
  waitFor(revision: number, milliseconds: number): Promise<boolean> {
    if (this.#revision >= revision && this.isSynced) return Promise.resolve(true);
    return new Promise((resolve) => {
      const cancel = this.#clock.after(milliseconds, () => {
        this.#waiters = this.#waiters.filter((other) => other !== waiter);
        resolve(false);
      });
      const waiter: Waiter = {
        revision,
        resolve: (reached) => {
          cancel();
          resolve(reached);
        },
      };
      this.#waiters.push(waiter);
    });
  }

  /** Announces a write of this server, which need not be parsed when the watch delivers it. */
  expect(key: string, value: string): void {
    if (this.#expected.size >= maxExpected) this.#expected.clear();
    this.#expected.set(key, value);
  }

  #decode(kv: StoredValue, isTrusted: boolean): Entry | undefined {
    const entry = isTrusted ? entryOf(kv, kv.value) : decodeEntry(kv);
    const error = decryptionError(kv);
    if (!entry || error) this.corrupt.add(kv.key);
    if (error) {
      this.undecryptable.set(kv.key, error);
      this.#owner(kv.key)?.cutAll();
    }
    return entry;
  }

  async #run(): Promise<void> {
    const signal = this.#stopped.signal;
    let delay = initialBackoffMs;
    while (!signal.aborted) {
      try {
        if (!this.isSynced) await this.#fill();
        delay = initialBackoffMs;
        const request = { ...allKeys, startRevision: this.#revision + 1, progressNotify: true };
        for await (const response of this.#etcd.watch(request, signal)) this.#apply(response);
      } catch (error) {
        // OutOfRange means that the watch cannot resume, as after a compaction, so the cache must list again.
        if (error instanceof EtcdError && error.code === grpc.outOfRange) this.isSynced = false;
      }
      if (signal.aborted) return;
      await sleep(this.#clock, delay, signal).catch(() => {});
      delay = Math.min(delay * 2, maxBackoffMs);
    }
  }

  async #fill(): Promise<void> {
    const loaded: StoredValue[] = [];
    const rangeEnd = prefixRangeEnd(root);
    let key = root;
    let revision = 0;
    for (;;) {
      const page = await this.#etcd.range({ key, rangeEnd, limit: pageSize, revision }, this.#stopped.signal);
      if (revision === 0) revision = page.revision;
      loaded.push(...page.kvs);
      const last = page.kvs[page.kvs.length - 1];
      if (!page.more || !last) break;
      key = `${last.key}\0`;
    }
    const prefixes = [...this.#collections.keys()];
    for (const collection of this.#collections.values()) collection.cutAll();
    this.#collections.clear();
    this.#unclaimed.clear();
    this.corrupt.clear();
    this.undecryptable.clear();
    this.#revision = revision;
    for (const prefix of prefixes) this.collection(prefix);
    for (const kv of loaded) {
      const isTrusted = (this.#trustsValues || loaded.length > maxParsedKeys) && canonicalStart.test(kv.value);
      const entry = this.#decode(kv, isTrusted);
      if (!entry) continue;
      const owner = this.#owner(entry.key);
      if (owner) owner.fill(entry);
      else this.#unclaimed.set(entry.key, entry);
    }
    this.isSynced = true;
    this.fills++;
    this.#markReady();
    this.#announce();
  }

  /** Finds a key's collection, whose prefix is "/registry/<resource>/" or "/registry/<group>/<resource>/". */
  #owner(key: string): Collection | undefined {
    const second = key.indexOf('/', root.length);
    if (second < 0) return undefined;
    const short = this.#collections.get(key.slice(0, second + 1));
    if (short) return short;
    const third = key.indexOf('/', second + 1);
    return third < 0 ? undefined : this.#collections.get(key.slice(0, third + 1));
  }

  #apply(response: WatchResponse): void {
    for (const { type, kv } of response.events) {
      if (!kv.key.startsWith(root)) continue;
      const owner = this.#owner(kv.key);
      if (this.corrupt.delete(kv.key)) this.undecryptable.delete(kv.key);
      if (type === 'put') {
        const entry = this.#decode(kv, this.#expected.get(kv.key) === kv.value);
        this.#expected.delete(kv.key);
        if (!entry) continue;
        if (owner) owner.put(entry);
        else this.#unclaimed.set(kv.key, entry);
      } else if (owner) {
        owner.remove(kv.key, (previous) => previous.at(kv.modRevision));
      } else {
        this.#unclaimed.delete(kv.key);
      }
    }
    const last = response.events[response.events.length - 1];
    // The header revision may be ahead of undelivered events, so trust it only in a progress notification.
    let reached = this.#revision;
    if (last) reached = last.kv.modRevision;
    else if (!response.created) reached = response.revision;
    if (reached > this.#revision) {
      this.#revision = reached;
      this.#announce();
    }
  }

  #announce(): void {
    const reached = this.#waiters.filter((waiter) => waiter.revision <= this.#revision);
    if (reached.length > 0) {
      this.#waiters = this.#waiters.filter((waiter) => waiter.revision > this.#revision);
      for (const waiter of reached) waiter.resolve(true);
    }
    for (const listener of this.#listeners) listener();
  }
}
