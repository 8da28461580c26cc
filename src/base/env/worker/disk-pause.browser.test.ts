import { expect, test, vi } from 'vitest';
import { withDisksPaused } from './disk-pause.ts';
import { deleteIndexedDbDisks } from './indexeddb-disk.ts';
import { readDiskImage } from './indexeddb-image.ts';

const folder = 'paused/';
const names = ['a', 'b', 'c'];

test('disks that workers keep writing are read as they were at one moment, with every acknowledged record', async () => {
  const spawn = (name: string) =>
    new Worker(new URL('./testing/appender.worker.ts', import.meta.url), { type: 'module', name: folder + name });
  const workers = names.map(spawn);
  // The workers append in turn, so at any moment no log is longer than the one before it, or two records shorter.
  let acknowledged = 0;
  for (const worker of workers)
    worker.onmessage = () => workers[++acknowledged % workers.length]?.postMessage('append');
  workers[0]?.postMessage('append');
  const lengthOf = async (name: string) => (await readDiskImage(folder + name)).logs.get('wal')?.records.length ?? 0;
  async function readSlowly(): Promise<number[]> {
    const lengths = [];
    for (const name of names) lengths.push(await lengthOf(name));
    return lengths;
  }

  try {
    // Far enough for each journal to be checkpointed in between.
    for (let wanted = 3; wanted < 600; wanted = acknowledged + 40) {
      await vi.waitUntil(() => acknowledged >= wanted, { timeout: 30_000, interval: 1 });
      const before = acknowledged;
      const lengths = await withDisksPaused(folder, readSlowly);
      const total = lengths.reduce((sum, length) => sum + length);
      expect(total).toBeGreaterThanOrEqual(before);
      expect(lengths).toEqual(names.map((_, at) => Math.ceil((total - at) / names.length)));
    }
  } finally {
    for (const worker of workers) worker.terminate();
  }
  // A terminated worker cannot respond, and must not hold up the reader.
  await withDisksPaused(folder, () => deleteIndexedDbDisks(folder));
});
