import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { etcdApi } from '../../../cluster/etcd-api.ts';
import { startSimulatedCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { readHistory } from './history.ts';
import { findEntry, Keyspace } from './keyspace.ts';

const cluster = startSimulatedCluster({ openDisk: createMemoryDisks().open });
const { simulation } = cluster;
const api = etcdApi(cluster, 'etcd-1');
const keyspace = new Keyspace(api);
const read = (revision?: number) => simulation.finish(keyspace.read(revision));
const put = async (key: string, value: string) => (await simulation.finish(api.put({ key, value }))).header!.revision!;
const remove = (key: string) => simulation.finish(api.txn({ success: [{ requestDeleteRange: { key } }] }));
const history = async (key: string, revision?: number) =>
  simulation.finish(readHistory(keyspace, key, await read(revision)));
const values = async (key: string) => (await history(key)).versions.map(({ value }) => value ?? 'deleted');

beforeAll(() => simulation.run(10_000), 120_000);
afterAll(() => {
  keyspace.close();
  return cluster.stop();
});

test('reads history across deletions, and in pages', async () => {
  const first = await put('\xfe', '\0\xff');
  await remove('\xfe');
  expect(keyspace.deletedKeys(await read()).map(({ key }) => key)).toContain('\xfe');
  await put('\xfe', 'again');
  expect(await values('\xfe')).toEqual(['again', 'deleted', '\0\xff']);
  expect(findEntry((await read(first)).entries, '\xfe')?.modRevision).toBe(first);
  for (let count = 1; count <= 23; count++) await put('counter', String(count));
  const { older } = await history('counter');
  expect((await history('counter', older?.modRevision)).versions.map(({ value }) => value)).toEqual(['3', '2', '1']);
});

test('lists many keys in pages, then fetches only changes', async () => {
  for (let batch = 0; batch < 60; batch++) {
    const success = Array.from({ length: 100 }, (_, index) => ({ requestPut: { key: `many/${batch}/${index}` } }));
    await simulation.finish(api.txn({ success }));
  }
  expect((await read()).entries.filter(({ key }) => key.startsWith('many/'))).toHaveLength(6000);
  await remove('many/1/1');
  await remove('many/2/2');
  await put('many/2/2', 'again');
  await put('many/new', '');
  const range = vi.spyOn(api, 'range');
  const { entries, revision } = await read();
  expect(range.mock.calls.filter(([{ rangeEnd, minModRevision }]) => rangeEnd && !minModRevision)).toEqual([]);
  const fresh = new Keyspace(api);
  expect(entries).toEqual((await simulation.finish(fresh.read(revision))).entries);
  fresh.close();
});

test('compaction removes history, and controllers keep working', async () => {
  await put('gone', '1');
  await remove('gone');
  await put('kept', '1');
  const revision = await put('kept', '2');
  await simulation.finish(api.compact({ revision }));
  expect(await read(2)).toMatchObject({ revision, compactRevision: revision });
  expect([await values('kept'), await values('gone')]).toEqual([['2'], []]);
  await expect(simulation.finish(api.compact({ revision }))).rejects.toThrow('has been compacted');
  const old = await simulation.finish(cluster.fetch('/api/v1/namespaces?resourceVersion=2&resourceVersionMatch=Exact'));
  expect(old.status).toBe(410);

  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{"metadata":{"name":"shop"}}',
  };
  await simulation.finish(cluster.fetch('/api/v1/namespaces', init));
  await simulation.run(2000);
  expect(findEntry((await read()).entries, '/registry/serviceaccounts/shop/default')?.namespace).toBe('shop');
});

test('a partitioned member serves stale data, and catches up afterwards', async () => {
  await put('stale', 'old');
  cluster.faults.cut('etcd-1', '*');
  await simulation.run(8000);
  await simulation.finish(etcdApi(cluster, 'etcd-2').txn({ success: [{ requestDeleteRange: { key: 'stale' } }] }));
  expect((await read()).hasLeader).toBe(false);
  expect(await values('stale')).toEqual(['old']);
  cluster.faults.heal('etcd-1', '*');
  await simulation.run(3000);
  expect(await values('stale')).toEqual(['deleted', 'old']);
});
