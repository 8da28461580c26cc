// An IndexedDB database of typed records, with a copy in memory so that reading is synchronous. Tabs tell each other
// which records they have changed.
//
// Invariant: a reader sees the stored record with this tab's pending changes applied. A change stays pending until a
// transaction has stored it, so a full disk loses nothing while the tab is open.

import type { DBSchema, IDBPDatabase, IDBPTransaction } from 'idb';
import { Connection, hasDatabase, isConnectionClosedError } from '../../base/env/indexeddb-connection.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';

/** The record type of each object store. */
type Schema = Record<string, unknown>;

type Address<S> = [store: keyof S & string, key: string];

export interface Change<S> {
  address: Address<S>;
  /** Undefined stands for no record. It is called again with what is stored when the transaction runs. */
  apply(record: unknown): unknown;
  /** The result does not depend on the record, which therefore need not be read. */
  isBlind: boolean;
}

/** Builds the changes of a schema. */
export function changesOf<S extends Schema>() {
  type Store = keyof S & string;
  return {
    put: <K extends Store>(store: K, key: string, record: S[K] | undefined): Change<S> => ({
      address: [store, key],
      apply: () => record,
      isBlind: true,
    }),
    update: <K extends Store>(
      store: K,
      key: string,
      apply: (record: S[K] | undefined) => S[K] | undefined,
    ): Change<S> => ({ address: [store, key], apply, isBlind: false }),
  };
}

type Stores = IDBPDatabase;
type Reading = IDBPTransaction<unknown, string[]>;
type Stored<S> = [Address<S>, record: unknown];

const readOne = async <S>(transaction: Reading, address: Address<S>): Promise<Stored<S>> => [
  address,
  await transaction.objectStore(address[0]).get(address[1]),
];
const idOf = ({ address }: { address: [string, string] }) => address.join(' ');
const isDeletion = <S>({ isBlind, apply }: Change<S>) => isBlind && apply(undefined) === undefined;
const applyAll = <S>(changes: readonly Change<S>[], record: unknown) =>
  changes.reduce((result, { apply }) => apply(result), record);

export class Database<S extends Schema> {
  /** Why the pending changes could not be stored. */
  failure: unknown;
  #name: string | undefined;
  /** Until the stored records have been read, a change is only made in memory: it would replace them unseen. */
  #isOpen = false;
  readonly #stores: readonly (keyof S & string)[];
  readonly #records = new Map<string, Map<string, unknown>>();
  /** By address, oldest first. */
  readonly #pending = new Map<string, Change<S>[]>();
  readonly #subscribers = new Set<(address: Address<S> | undefined, isOwn: boolean) => void>();
  readonly #serial = new Serial();
  #connection: Connection<DBSchema> | undefined;
  #channel: BroadcastChannel | undefined;

  constructor(stores: readonly (keyof S & string)[]) {
    this.#stores = stores;
    for (const store of stores) this.#records.set(store, new Map());
  }

  /** Replaces the records with those of a database's `stores`. Creates none, so it works when storage is full. */
  async open(name: string, stores = this.#stores): Promise<void> {
    this.close();
    this.#name = name;
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = ({ data: addresses }: MessageEvent<Address<S>[]>) =>
      void this.#load((transaction) => Promise.all(addresses.map((each) => readOne(transaction, each)))).catch(
        () => {},
      );
    await this.refresh(stores).catch((error) => {
      this.close();
      throw error;
    });
    this.#isOpen = this.#name === name;
  }

  /** Forgets all records. Later changes stay in memory. */
  close(): void {
    this.#name = undefined;
    this.#isOpen = false;
    this.failure = undefined;
    this.#connection?.close();
    this.#channel?.close();
    this.#channel = undefined;
    this.#pending.clear();
    for (const records of this.#records.values()) records.clear();
  }

  get<K extends keyof S & string>(store: K, key: string): S[K] | undefined {
    return this.#records.get(store)!.get(key) as S[K] | undefined;
  }

  entries<K extends keyof S & string>(store: K): [key: string, record: S[K]][] {
    return [...this.#records.get(store)!] as [string, S[K]][];
  }

  /** Calls back with each changed record, and with no address when `failure` changes. `isOwn`: this tab did it. */
  subscribe(callback: (address: Address<S> | undefined, isOwn: boolean) => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  /** Makes changes at once, and stores them together in the background. */
  write(...changes: Change<S>[]): void {
    for (const change of changes) {
      const earlier = change.isBlind ? [] : (this.#pending.get(idOf(change)) ?? []);
      if (this.#isOpen) this.#pending.set(idOf(change), [...earlier, change]);
      this.#show(change.address, change.apply(this.get(...change.address)), true);
    }
    if (this.#isOpen) void this.flush();
  }

  /** Stores the pending changes, and resolves with whether that succeeded. */
  flush(): Promise<boolean> {
    return this.#serial.run(async () => {
      const hadFailed = this.failure !== undefined;
      try {
        await this.#store([...this.#pending.values()].flat(), hadFailed ? 'strict' : 'default');
        this.failure = undefined;
      } catch (error) {
        this.failure = error;
      }
      if (hadFailed !== (this.failure !== undefined)) this.#notify(undefined, true);
      return this.failure === undefined;
    });
  }

  /** Makes all of the changes durably, or rejects and makes none. Deleting records works when storage is full. */
  async commit(changes: readonly Change<S>[]): Promise<void> {
    if (!this.#isOpen) return this.write(...changes);
    await this.#serial.run(() => {
      const earlier = [...new Set(changes.map(idOf))].flatMap((id) => this.#pending.get(id) ?? []);
      return this.#store([...earlier, ...changes], 'strict');
    });
    if (this.failure !== undefined) void this.flush();
  }

  /** Runs `work` on the latest records of `stores`, while no other tab does. For a change that depends on several. */
  async exclusively<T>(work: () => T | Promise<T>, stores = this.#stores): Promise<T> {
    if (!this.#isOpen) return work();
    return navigator.locks.request(`change ${this.#name}`, async () => {
      // The message of the tab that last held the lock may still be on its way.
      await this.refresh(stores);
      return work();
    });
  }

  /** Reads stores again. */
  refresh(stores = this.#stores): Promise<void> {
    return this.#load(async (transaction) => {
      const all = await Promise.all(stores.map((store) => this.#readStore(transaction, store)));
      return all.flat();
    });
  }

  #load(read: (transaction: Reading) => Promise<Stored<S>[]>): Promise<void> {
    return this.#serial.run(async () => {
      const name = this.#name;
      if (!(await this.#exists())) return;
      const [stored] = await this.#use((database) => {
        const transaction = database.transaction([...this.#stores]);
        return Promise.all([read(transaction), transaction.done]);
      });
      if (name === this.#name) for (const [address, record] of stored) this.#showStored(address, record, false);
    });
  }

  /** Includes the records that have been deleted since they were last read. */
  async #readStore(transaction: Reading, name: keyof S & string): Promise<Stored<S>[]> {
    const store = transaction.objectStore(name);
    const [keys, records] = await Promise.all([store.getAllKeys(), store.getAll()]);
    const all = new Map<string, unknown>(this.entries(name).map(([key]) => [key, undefined]));
    for (const [at, key] of keys.entries()) all.set(String(key), records[at]);
    return [...all].map(([key, record]) => [[name, key], record]);
  }

  async #store(changes: readonly Change<S>[], durability: IDBTransactionDurability): Promise<void> {
    if (changes.length === 0 || !this.#name) return;
    const groups = [...Map.groupBy(changes, idOf).values()];
    const onlyDeletes = groups.every((group) => isDeletion(group.at(-1)!));
    // Creating the database would need space.
    const needsNoDatabase = onlyDeletes && !(await this.#exists());
    const records = needsNoDatabase ? [] : await this.#use((database) => this.#transact(database, groups, durability));
    for (const [at, group] of groups.entries()) {
      const id = idOf(group[0]!);
      const later = this.#pending.get(id)?.filter((change) => !group.includes(change)) ?? [];
      if (later.length > 0) this.#pending.set(id, later);
      else this.#pending.delete(id);
      this.#showStored(group[0]!.address, records[at], true);
    }
    this.#channel?.postMessage(groups.map((group) => group[0]!.address));
  }

  /** Resolves with the new record of each group. */
  async #transact(database: Stores, groups: Change<S>[][], durability: IDBTransactionDurability): Promise<unknown[]> {
    const transaction = database.transaction(this.#stores, 'readwrite', { durability });
    // A failed request aborts the transaction, which reports the error.
    const ignore = () => {};
    transaction.done.catch(ignore);
    const readIfNeeded = (group: Change<S>[]) => {
      const [store, key] = group[0]!.address;
      return group.some(({ isBlind }) => isBlind) ? undefined : transaction.objectStore(store).get(key);
    };
    const before = await Promise.all(groups.map(readIfNeeded));
    let records: unknown[];
    try {
      records = groups.map((group, at) => applyAll(group, before[at]));
      for (const [at, record] of records.entries()) {
        const [name, key] = groups[at]![0]!.address;
        const store = transaction.objectStore(name);
        (record === undefined ? store.delete(key) : store.put(record, key)).catch(ignore);
      }
    } catch (error) {
      transaction.abort();
      throw error;
    }
    // Without this, a page that is closing would abort the transaction.
    transaction.commit();
    await transaction.done;
    return records;
  }

  async #exists(): Promise<boolean> {
    return this.#name !== undefined && (this.#connection?.isOpen || (await hasDatabase(this.#name)));
  }

  /** Reconnects once if the browser has closed the connection. */
  #use<T>(work: (database: Stores) => Promise<T>): Promise<T> {
    const name = this.#name;
    const attempt = async () => {
      if (!name || name !== this.#name) throw new Error('the database was closed');
      if (!this.#connection?.isOpen)
        this.#connection = new Connection(name, (database, _from, _to, transaction) => {
          transaction.done.catch(() => {});
          for (const store of this.#stores) (database as Stores).createObjectStore(store);
        });
      const connection = this.#connection;
      return connection
        .use((database) => work(database as Stores))
        .catch((error) => {
          connection.close();
          throw error;
        });
    };
    return attempt().catch((error) => (isConnectionClosedError(error) ? attempt() : Promise.reject(error)));
  }

  #showStored(address: Address<S>, stored: unknown, isOwn: boolean): void {
    const record = applyAll(this.#pending.get(idOf({ address })) ?? [], stored);
    if (!deepEqual(record, this.get(...address))) this.#show(address, record, isOwn);
  }

  #show(address: Address<S>, record: unknown, isOwn: boolean): void {
    const [store, key] = address;
    if (record === undefined) this.#records.get(store)!.delete(key);
    else this.#records.get(store)!.set(key, record);
    this.#notify(address, isOwn);
  }

  /** Subscribers run later, so that they see all the changes of a transaction, and cannot fail the writer. */
  #notify(address: Address<S> | undefined, isOwn: boolean): void {
    for (const subscriber of this.#subscribers) queueMicrotask(() => subscriber(address, isOwn));
  }
}
