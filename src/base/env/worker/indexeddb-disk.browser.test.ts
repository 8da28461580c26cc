import { expect, test } from 'vitest';
import { deleteIndexedDbDisks, openIndexedDbDisk } from './indexeddb-disk.ts';

test('disks are deleted once the processes that write to them have ended', async () => {
  const worker = new Worker(new URL('./testing/holder.worker.ts', import.meta.url), { type: 'module' });
  await new Promise((resolve) => {
    worker.onmessage = resolve;
  });
  const disk = openIndexedDbDisk('held/one');
  await disk.put('name', new Uint8Array([1]));
  const deleted = deleteIndexedDbDisks('held/');
  await new Promise((resolve) => setTimeout(resolve, 200));
  expect(await disk.get('name')).toEqual(new Uint8Array([1]));
  worker.terminate();
  await deleted;
  expect((await indexedDB.databases()).map(({ name }) => name)).not.toContain('held/one');
});
