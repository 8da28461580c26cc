import { deflateRawSync } from 'node:zlib';
import { Zstd } from '@hpcc-js/wasm-zstd';
import { expect, test } from 'vitest';
import { concat, wordBytes } from '../../../base/lib/encoding/bytes.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { openColdPages, packColdPages, splitColdPages } from './cold-pages.ts';
import { pageSize } from './page-watch.ts';

const zstd = await Zstd.load();
const packers = { zstd: (bytes: Uint8Array) => zstd.compress(bytes), deflate: deflateRawSync };

/** Every second of 80 pages is cold, and filled with its number: two groups and a half. */
async function open(packer: keyof typeof packers = 'zstd') {
  const numbers = Array.from({ length: 40 }, (_, at) => 2 * at + 1);
  const file = packColdPages(
    new Map(numbers.map((page) => [page, new Uint8Array(pageSize).fill(page)])),
    packers[packer],
  );
  const memory = new Uint8Array(80 * pageSize);
  const lastBytes = (...pages: number[]) => pages.map((page) => memory[(page + 1) * pageSize - 1]);
  return { cold: await openColdPages(file.buffer, memory), file, memory, lastBytes };
}

test.each(['zstd', 'deflate'] as const)('%s: loading a page loads only its group', async (packer) => {
  const { cold, lastBytes } = await open(packer);
  for (const page of [2, 35, 1_000_000]) cold.load(page);
  expect(lastBytes(1, 31, 33, 34, 35, 63, 65)).toEqual([0, 0, 33, 0, 35, 63, 0]);
});

test("preserves the guest's writes", async () => {
  const { cold, memory, lastBytes } = await open();
  cold.load(3);
  memory.fill(200, 3 * pageSize, 5 * pageSize);
  cold.loadAll();
  expect(lastBytes(1, 3, 4, 5, 78, 79)).toEqual([1, 200, 200, 5, 0, 79]);
});

test('opens format 1, which an offline cache may hold', async () => {
  const group = zstd.compress(new Uint8Array(pageSize).fill(7));
  const memory = new Uint8Array(4 * pageSize);
  (await openColdPages(concat([wordBytes([1, 3, group.length]), group]).buffer, memory)).load(3);
  expect(memory.indexOf(7)).toBe(3 * pageSize);
});

test('reads deferred groups singly until the download ends, which preserves writes', async () => {
  const { file, memory, lastBytes } = await open();
  const { initial, deferred } = splitColdPages(file, 10);
  let finish = (_: Uint8Array) => {};
  const download = new Promise<Uint8Array>((resolve) => {
    finish = resolve;
  });
  let reads = 0;
  const cold = await openColdPages(initial.buffer, memory, undefined, {
    download: () => download,
    read(from, to, sum) {
      reads++;
      expect(checksum(deferred.subarray(from, to))).toBe(sum);
      return deferred.subarray(from, to);
    },
  });
  for (const page of [31, 33, 35]) cold.load(page);
  memory.fill(200, 35 * pageSize, 36 * pageSize);
  finish(deferred);
  await download;
  cold.loadAll();
  expect(lastBytes(31, 33, 35, 79)).toEqual([31, 33, 200, 79]);
  expect(reads).toBe(1);
});
