// Members with `compressesDisk`, which replace their WAL with a compressed snapshot every minute.

import { expect, test } from 'vitest';
import type { Disk } from '../../base/env/disk.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { confOf } from './raft/quorum.ts';
import { takeSnapshot } from './server/snapshot.ts';
import { State } from './server/state.ts';
import { Storage } from './server/storage.ts';
import { startCluster, type TestCluster } from './testing/cluster.ts';

const leaseAt = (renewal: number) => JSON.stringify({ holder: 'kube-scheduler'.repeat(70), renewal });

/** Writes one key every two seconds. Resolves with the revisions. */
async function renew({ simulation, client }: TestCluster, count: number): Promise<number[]> {
  const revisions: number[] = [];
  for (let renewal = 0; renewal < count; renewal++) {
    revisions.push((await simulation.finish(client.put('lease', leaseAt(renewal)))).revision);
    await simulation.run(2000);
  }
  return revisions;
}

async function sizeOf(disk: Disk): Promise<number> {
  let size = 0;
  for (const name of await disk.list()) size += (await disk.get(name))?.length ?? 0;
  for (const { data } of await (await disk.openLog('wal')).read()) size += data.length;
  return size;
}

/** Kills all members, and starts them again with `compressesDisk`. Resolves with the bytes on the fullest disk. */
async function powerCycle(cluster: TestCluster): Promise<number> {
  const { names, simulation } = cluster;
  for (const name of names) cluster.kill(name);
  const sizes = await Promise.all(names.map((name) => sizeOf(cluster.disk(name))));
  await simulation.finish(Promise.all(names.map((name) => cluster.start(name, { compressesDisk: true }))));
  await simulation.run(3000);
  return Math.max(...sizes);
}

async function expectHistory({ simulation, client }: TestCluster, revisions: number[], from = 0): Promise<void> {
  for (const [renewal, revision] of revisions.entries()) {
    const read = simulation.finish(client.range({ key: 'lease', revision }));
    if (renewal < from) await expect(read).rejects.toThrow(/compacted/);
    else expect((await read).kvs[0]?.value).toBe(leaseAt(renewal));
  }
}

test('the disk holds a fraction of what was written, and every revision since the compaction', async () => {
  const cluster = await startCluster({ config: { compressesDisk: true } });
  const revisions = await renew(cluster, 305);
  await cluster.simulation.finish(cluster.client.compact(revisions[10]!));
  expect(await powerCycle(cluster)).toBeLessThan((305 * leaseAt(0).length) / 10);
  await expectHistory(cluster, revisions, 10);
});

test('an uncompressed snapshot and WAL open, and are then compressed', async () => {
  const cluster = await startCluster({ config: { snapshotBytes: 150_000 } });
  const revisions = await renew(cluster, 150);
  const before = await powerCycle(cluster);
  await renew(cluster, 32);
  expect(await powerCycle(cluster)).toBeLessThan(before / 10);
  await expectHistory(cluster, revisions);
});

test("no local snapshot is written while a leader's is being compressed", async () => {
  const storage = new Storage(createMemoryDisks().open('m'), true);
  await storage.load();
  const state = new State();
  state.apply({ put: { key: 'a', value: '1' } }, 0);
  const point = { index: 5, term: 1, conf: confOf(['1']) };
  const { head, chunks } = takeSnapshot(state);
  const snapshot = { ...point, data: { head, chunks: [...chunks()] } };
  const hardState = { term: 1, vote: '', commit: 5 };
  const saving = storage.save({ hardState, entries: [], snapshot, saved: false, afterSave: [] });
  expect(await storage.saveOwnSnapshot(point, takeSnapshot(state), state.store.sizeInUse)).toBe(0);
  await saving;
});
