import { expect, test } from 'vitest';
import { FullDiskError } from './disk.ts';
import { withDiskFullFault } from './full-disk.ts';
import { createMemoryDisks } from './simulated/memory-disk.ts';

test('a full disk serves reads, and accepts writes once it has space again', async () => {
  let full = false;
  const disk = withDiskFullFault(createMemoryDisks().open('etcd-1'), () => full);
  const log = await disk.openLog('wal');
  await log.append(new Uint8Array([1]));
  await disk.put('state', new Uint8Array([2]));
  full = true;
  await expect(log.append(new Uint8Array([3]))).rejects.toThrow(FullDiskError);
  await expect(disk.put('state', new Uint8Array([4]))).rejects.toThrow('no space left on device');
  expect(await disk.get('state')).toEqual(new Uint8Array([2]));
  full = false;
  expect(await log.append(new Uint8Array([5]))).toBe(2);
  expect((await log.read()).map(({ data }) => [...data])).toEqual([[1], [5]]);
});
