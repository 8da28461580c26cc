import { expect, test, vi } from 'vitest';
import { seededRandom } from '../../base/env/random.ts';
import { createMemoryBlocks } from '../../base/env/simulated/memory-blocks.ts';
import { concat, toBytes, wordBytes } from '../../base/lib/encoding/bytes.ts';
import { DockerdVolumes } from './volumes.ts';

async function withList(list: string) {
  const blocks = createMemoryBlocks();
  const device = await blocks.open('docker-volumes');
  await device.write(0, concat([wordBytes([list.length]), toBytes(list)]));
  await device.close();
  const os = { stageDisk: vi.fn(async () => ({ path: '' })), unstageDisk: vi.fn(async () => {}) };
  const clock = { now: () => 7, after: () => () => {} };
  return { os, volumes: new DockerdVolumes({ blocks, clock, random: seededRandom(1) }, os) };
}

test('a volume in list format 1 opens, and stays mounted until its last user is done', async () => {
  const { os, volumes } = await withList(
    '{"format":1,"volumes":[{"id":"ab","name":"data","labels":{"a":"b"},"anonymous":false,"createdAt":1}]}',
  );
  expect(await volumes.create('data')).toMatchObject({ labels: { a: 'b' }, createdAt: 1 });
  const [first, second] = await Promise.all([volumes.mount('data'), volumes.mount('data')]);
  expect(os.stageDisk).toHaveBeenCalledWith(expect.objectContaining({ name: 'docker-volume-ab' }));
  await first();
  expect(os.unstageDisk).not.toHaveBeenCalled();
  await second();
  expect(os.unstageDisk).toHaveBeenCalledExactlyOnceWith('docker-volume-ab');
});

test.each(['{"format":2,"volumes":[]}', '{"format":1,"volumes":[{"name":"../etc"}]}', '{"for'])(
  'the list %s is refused, not replaced',
  async (list) => {
    const { volumes } = await withList(list);
    await expect(volumes.create('data')).rejects.toThrow('damaged, or a newer version');
    await expect(volumes.list()).rejects.toThrow('damaged, or a newer version');
  },
);
