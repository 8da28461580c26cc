// A browser's storage for tests under Node, with faults: localStorage, IndexedDB and Web Locks.

import 'fake-indexeddb/auto';
import { IDBFactory } from 'fake-indexeddb';
import { vi } from 'vitest';
import { closePage } from './close-page.ts';

/** 'quota': one write is refused. 'full': all later ones too. 'crash': no further operation has any effect. */
export type Fault = 'quota' | 'full' | 'crash';

class Faults {
  /** Operations since `inject`. For the quota faults, only those that can need space. */
  count = 0;
  #plan: { fault: Fault; at: number } | undefined;

  inject(plan?: { fault: Fault; at: number }): void {
    this.#plan = plan;
    this.count = 0;
  }

  /** Whether to refuse an operation for lack of space. Throws after a crash. */
  refuses(needsSpace: boolean): boolean {
    if (!this.#plan) return false;
    const { fault, at } = this.#plan;
    if (fault !== 'crash' && !needsSpace) return false;
    const index = this.count++;
    if (fault === 'crash' && index >= at) throw new Error('the tab crashed');
    return fault === 'quota' ? index === at : index >= at;
  }
}

/** As in a browser, the items are its enumerable properties. Space that was freed can be used again. */
function createStorage(faults: Faults): Storage {
  let peak = 0;
  const items: Record<string, string> = Object.create({
    getItem: (key: string) => (Object.hasOwn(items, key) ? items[key] : null),
    setItem(key: string, value: string) {
      const size = JSON.stringify({ ...items, [key]: value }).length;
      if (faults.refuses(size > peak)) throw new DOMException('full', 'QuotaExceededError');
      peak = Math.max(peak, size);
      items[key] = value;
    },
    removeItem(key: string) {
      faults.refuses(false);
      delete items[key];
    },
    clear() {
      for (const key of Object.keys(items)) delete items[key];
    },
  });
  return items as unknown as Storage;
}

/** Internals of fake-indexeddb, which has no quota. `_start` runs the next request, or commits. */
interface FakeTransaction {
  _requests: unknown[];
  _start(): void;
  _abort(errorName: string): void;
}

/** As in browsers, a transaction that only reads or deletes needs no space. */
function failAtCommit(transaction: IDBTransaction): void {
  const puts = [...transaction.objectStoreNames].map((name) => vi.spyOn(transaction.objectStore(name), 'put'));
  const tx = transaction as unknown as FakeTransaction;
  const next = tx._start.bind(tx);
  tx._start = () =>
    tx._requests.length > 0 || puts.every(({ mock }) => mock.calls.length === 0)
      ? next()
      : tx._abort('QuotaExceededError');
}

function createIndexedDb(faults: Faults) {
  const factory = new IDBFactory();
  const intercept = (database: IDBDatabase) => {
    database.transaction = (stores, mode, options) => {
      const refused = mode === 'readwrite' && faults.refuses(true);
      const tx = IDBDatabase.prototype.transaction.call(database, stores, mode, options);
      if (refused) failAtCommit(tx);
      return tx;
    };
  };
  const known = new Set<string>();
  return {
    databases: () => factory.databases(),
    open(name: string, version?: number) {
      if (!known.has(name) && faults.refuses(true)) throw new DOMException('', 'QuotaExceededError');
      known.add(name);
      const request = factory.open(name, version);
      request.addEventListener('success', () => intercept(request.result));
      return request;
    },
    deleteDatabase(name: string) {
      faults.refuses(false);
      known.delete(name);
      return factory.deleteDatabase(name);
    },
  };
}

type Granted = (lock: object | null) => unknown;

function createLocks() {
  const held = new Set<{ name: string; mode: LockMode; released?: Promise<unknown> }>();
  const pending = new Set<{ name: string }>();
  return {
    query: async () => ({ held: [...held], pending: [...pending] }),
    /** The page that held these has closed. */
    releaseShared(): void {
      for (const lock of held) if (lock.mode === 'shared') held.delete(lock);
    },
    async request(name: string, ...rest: [Granted] | [LockOptions, Granted]) {
      const [options, granted]: [LockOptions, Granted] = rest.length === 1 ? [{}, rest[0]] : rest;
      const { ifAvailable, signal, mode = 'exclusive' } = options;
      const blocker = () => [...held].find((each) => each.name === name && [mode, each.mode].includes('exclusive'));
      if (ifAvailable && blocker()) return granted(null);
      const request = { name, mode };
      const aborted = new Promise((resolve) => signal?.addEventListener('abort', resolve));
      pending.add(request);
      while (blocker() && !signal?.aborted) await Promise.race([blocker()!.released, aborted]);
      pending.delete(request);
      signal?.throwIfAborted();
      const work = Promise.resolve(request)
        .then(granted)
        .finally(() => held.delete(request));
      held.add(Object.assign(request, { released: work.catch(() => {}) }));
      return work;
    },
  };
}

/** Installs an empty profile, until `vi.unstubAllGlobals`. Records stay in memory until `openPage` (page.ts). */
export function stubBrowser(): Faults {
  closePage();
  const faults = new Faults();
  vi.stubGlobal('localStorage', createStorage(faults));
  vi.stubGlobal('sessionStorage', createStorage(faults));
  vi.stubGlobal('indexedDB', createIndexedDb(faults));
  vi.stubGlobal('navigator', { locks: createLocks() });
  vi.stubGlobal('location', new URL('https://drydock.test/'));
  vi.stubGlobal('history', {
    replaceState: (_state: unknown, _title: string, url: string) => vi.stubGlobal('location', new URL(url)),
  });
  return faults;
}

export function unstubBrowser(): void {
  closePage();
  vi.unstubAllGlobals();
}
