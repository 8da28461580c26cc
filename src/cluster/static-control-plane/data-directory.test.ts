import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { adoptPrefix, currentData, forcePrefix, openDataDirectory } from './data-directory.ts';

async function member() {
  const disk = createMemoryDisks().open('etcd-1');
  await disk.put('original', new Uint8Array());
  const open = (id: string, snapshot?: string) =>
    openDataDirectory(disk, { id, snapshot }, async (partition, text) => {
      await partition.put(text, new Uint8Array());
      if (text === 'truncated') throw new Error('damaged');
    });
  const contents = async (id: string, snapshot?: string) => (await open(id, snapshot)).disk.list();
  expect(await contents('first')).toEqual(['original']);
  return { disk, open, contents };
}

test('a failed restore leaves the current data in place, and nothing in the next directory', async () => {
  const { disk, open, contents } = await member();
  await expect(open('second', 'truncated')).rejects.toThrow('damaged');
  expect(await (await currentData(disk)).list()).toEqual(['original']);
  expect(await contents('second', 'intact')).toEqual(['intact']);
});

test('old directories are erased, but never the last working data', async () => {
  const { disk, open, contents } = await member();
  await (await open('good', 'working')).markWorking(false);
  for (let i = 0; i < 20; i++) await (await open(`empty-${i}`)).markWorking(false);
  expect(await disk.list()).not.toContain('original');
  expect(await contents(`${adoptPrefix}1`)).toEqual(['working']);
});

test('a directory forces a new cluster once, and not again in a copy of the sandbox', async () => {
  const { open } = await member();
  const id = `${forcePrefix}1`;
  const copy = () => openDataDirectory(createMemoryDisks().open('etcd-1'), { id }, async () => {});
  const opened = [await open(id), await open(id), await copy()];
  expect(opened.map(({ forcesNewCluster }) => forcesNewCluster)).toEqual([true, false, false]);
});
