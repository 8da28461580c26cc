import { expect, test } from 'vitest';
import { nullDisk } from './null-disk.ts';

test('a null disk assigns indexes to records, and reads back nothing', async () => {
  const disk = nullDisk();
  const log = await disk.openLog('wal');
  expect([await log.append(new Uint8Array(1)), await log.append(new Uint8Array(1))]).toEqual([1, 2]);
  await disk.put('identity', new Uint8Array(1));
  expect([await log.read(), await disk.list(), await disk.get('identity')]).toEqual([[], [], undefined]);
});
