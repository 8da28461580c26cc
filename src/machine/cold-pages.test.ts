import { deflateRawSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { openColdPages, packColdPages } from './cold-pages.ts';
import { pageSize } from './page-watch.ts';

/** Every second of 80 pages is cold, and filled with its number: two groups and a half. */
function open() {
  const numbers = Array.from({ length: 40 }, (_, at) => 2 * at + 1);
  const file = packColdPages(
    new Map(numbers.map((page) => [page, new Uint8Array(pageSize).fill(page)])),
    deflateRawSync,
  );
  const memory = new Uint8Array(80 * pageSize);
  const lastBytes = (...pages: number[]) => pages.map((page) => memory[(page + 1) * pageSize - 1]);
  return { cold: openColdPages(file.buffer, memory), memory, lastBytes };
}

test('a page comes with its group, and no other', () => {
  const { cold, lastBytes } = open();
  for (const page of [2, 35, 1_000_000]) cold.bring(page);
  expect(lastBytes(1, 31, 33, 34, 35, 63, 65)).toEqual([0, 0, 33, 0, 35, 63, 0]);
});

test('what the guest wrote stays', () => {
  const { cold, memory, lastBytes } = open();
  cold.bring(3);
  memory.fill(200, 3 * pageSize, 5 * pageSize);
  cold.bringAll();
  expect(lastBytes(1, 3, 4, 5, 78, 79)).toEqual([1, 200, 200, 5, 0, 79]);
});
