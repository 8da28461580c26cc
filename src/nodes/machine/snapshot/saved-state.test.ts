import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { messageOf } from '../../../base/lib/errors.ts';
import { restoreState, type Saveable, saveState } from './saved-state.ts';

const pageSize = 4096;
const pageCount = 400;

/** A fake emulator with a three-byte state. `filled` maps page numbers to fill values. */
function computer(filled: Record<number, number> = {}) {
  const mem8 = new Uint8Array(pageCount * pageSize);
  const pageOf = (page: number) => mem8.subarray(page * pageSize, (page + 1) * pageSize);
  for (const [page, value] of Object.entries(filled)) pageOf(Number(page)).fill(value);
  const restored: number[][] = [];
  const pack_memory = () => ({
    bitmap: { get: (page: number) => Number(page in filled) },
    packed_memory: Buffer.concat(Object.keys(filled).map((page) => pageOf(Number(page)))),
  });
  const emulator: Saveable = {
    v86: { cpu: { mem8, pack_memory, unpack_memory: () => mem8.fill(0) } },
    save_state: async () => Uint8Array.of(7, 8, 9).buffer,
    async restore_state(state) {
      emulator.v86.cpu.unpack_memory();
      restored.push([...new Uint8Array(state)]);
    },
  };
  return { emulator, mem8, restored };
}

const many = Object.fromEntries(Array.from({ length: 90 }, (_, at) => [300 + at, 1 + at]));
const original = computer({ 0: 1, 2: 2, 3: 3, ...many, [pageCount - 1]: 4 });
const file = new Uint8Array(await saveState(original.emulator));
const packed = new Uint8Array(gzipSync(file));

test.each([
  ['plain', file],
  ['packed', packed],
])('a %s file restores memory and state, and clears what the BIOS wrote', async (_, bytes) => {
  const { emulator, mem8, restored } = computer({ 1: 255, 250: 255 });
  await restoreState(emulator, bytes.buffer);
  expect(Buffer.compare(mem8, original.mem8)).toBe(0);
  expect(restored).toEqual([[7, 8, 9]]);
});

test.each([
  ['cut short', file.slice(0, -1), 'cut short'],
  ['too long', Uint8Array.from([...file, 0]), 'longer than it says'],
  ['of another checksum', packed.with(-6, (packed.at(-6) ?? 0) ^ 1), 'incorrect data check'],
])('a file that is %s is rejected', async (_, bytes, words) => {
  const { emulator, restored } = computer();
  expect(await restoreState(emulator, bytes.buffer).catch(messageOf)).toContain(words);
  expect(restored).toEqual([]);
});
