import { deflateRawSync } from 'node:zlib';
import { Zstd } from '@hpcc-js/wasm-zstd';
import { expect, test } from 'vitest';
import { openColdPages, packColdPages } from './cold-pages.ts';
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
  return { cold: await openColdPages(file.buffer, memory), memory, lastBytes };
}

test.each(['zstd', 'deflate'] as const)('%s: a page comes with its group, and no other', async (packer) => {
  const { cold, lastBytes } = await open(packer);
  for (const page of [2, 35, 1_000_000]) cold.bring(page);
  expect(lastBytes(1, 31, 33, 34, 35, 63, 65)).toEqual([0, 0, 33, 0, 35, 63, 0]);
});

test('what the guest wrote stays', async () => {
  const { cold, memory, lastBytes } = await open();
  cold.bring(3);
  memory.fill(200, 3 * pageSize, 5 * pageSize);
  cold.bringAll();
  expect(lastBytes(1, 3, 4, 5, 78, 79)).toEqual([1, 200, 200, 5, 0, 79]);
});
