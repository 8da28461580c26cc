// The page in which the benchmark measures our etcd: three workers, strict durability.

import { deleteIndexedDbDisks } from '../../src/base/env/worker/indexeddb-disk.ts';
import { BrowserStore } from '../browser/etcd-harness.ts';
import { bench, type Figures } from './etcd-work.ts';

export async function run(ms: number): Promise<Figures> {
  const prefix = `bench-${Math.random()}`;
  const store = new BrowserStore(prefix);
  try {
    await store.startAll();
    return await bench(store.client, ms);
  } finally {
    store.stop();
    await deleteIndexedDbDisks(prefix);
  }
}

export interface GrowthFigures {
  /** put/s of 100 clients with 1,000 keys in the store, and with all of them. */
  early: number;
  late: number;
  /**
   * Time in ms from restarting three members until all have loaded their data (excluding script loading), and until the
   * first linearizable read.
   */
  loaded: number;
  restart: number;
}

const value = 'y'.repeat(1000);

/** put/s of 100 clients on existing keys. */
async function putRate(store: BrowserStore, ms: number): Promise<number> {
  let puts = 0;
  const startTime = performance.now();
  await Promise.all(
    Array.from({ length: 100 }, async (_, client) => {
      for (; performance.now() < startTime + ms; puts++) await store.client.put(`key/${client}`, value);
    }),
  );
  return (puts * 1000) / (performance.now() - startTime);
}

/** Fills a store with `keys` keys of 1 KB, then restarts it. */
export async function growth(keys: number, ms: number): Promise<GrowthFigures> {
  const prefix = `growth-${Math.random()}`;
  const first = new BrowserStore(prefix);
  await first.startAll();
  const fill = async (from: number, to: number) => {
    for (let i = from; i < to; i += 500)
      await Promise.all(
        Array.from({ length: Math.min(500, to - i) }, (_, k) => first.client.put(`key/${i + k}`, value)),
      );
  };
  await fill(0, 1000);
  const early = await putRate(first, ms);
  await fill(1000, keys);
  const late = await putRate(first, ms);
  first.stop();
  const second = new BrowserStore(prefix);
  const startTime = performance.now();
  await second.startAll();
  const loaded = Math.max(...second.startTimes.values());
  const { count } = await second.client.range({ key: 'key/', rangeEnd: 'key0', countOnly: true });
  const restart = performance.now() - startTime;
  second.stop();
  await deleteIndexedDbDisks(prefix);
  if (count !== keys) throw new Error(`${count} keys after the restart, not ${keys}`);
  return { early, late, loaded, restart };
}

Object.assign(globalThis, { etcdBench: { run, growth } });
