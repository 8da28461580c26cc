import { expect, test, vi } from 'vitest';
import { fileEntry } from '../../nodes/image-store/file-tree.ts';
import { checkPlacedSize, fitIntoLayer } from './fit.ts';

const tenMegabytes = new Uint8Array(10e6);
const lto = fileEntry('usr/libexec/gcc/i686-linux-gnu/14/lto1', tenMegabytes);
const files = (count: number) => Array.from({ length: count }, (_, i) => fileEntry(`file${i}`, tenMegabytes));

test.each([
  [24, true, []],
  [25, false, ['left out link-time optimization (gcc -flto), because a build step may write 256 MB']],
  [26, true, ['these packages take 270 MB, and a build step may write 256 MB: use several RUN steps']],
])('beside %i other files of 10 MB, lto1 is kept: %s', (count, isKept, notes) => {
  const note = vi.fn();
  expect(fitIntoLayer([lto, ...files(count)], { note }).includes(lto)).toBe(isKept);
  expect(note.mock.calls.flat()).toEqual(notes);
});

test('hard links count with their content', () => {
  expect(() => checkPlacedSize(files(46))).toThrow('one command may unpack 450 MB');
});
