import { expect, test } from 'vitest';
import { concat } from '../lib/encoding/bytes.ts';
import { frameOf, kinds, readFrames } from './disk-frames.ts';

const frame = (index: number, size: number) =>
  frameOf({ kind: kinds.record, index, data: new Uint8Array(size - 17).fill(0x61) });

test.each([100, 495, 500, 508, 509, 510, 511, 512])(
  'a flipped bit in a last frame at offset %i is never mistaken for a torn write',
  (at) => {
    const bytes = concat([frame(1, at), frame(2, 40)]);
    for (let bit = 8 * at; bit < 8 * bytes.length; bit++) {
      const flipped = bytes.with(bit >> 3, (bytes[bit >> 3] as number) ^ (1 << (bit & 7)));
      expect(readFrames(flipped), `bit ${bit}`).toMatchObject({ end: at, rest: 'damaged' });
    }
  },
);

test('a last frame is torn if it is truncated or has unwritten sectors', () => {
  const bytes = concat([frame(1, 100), frame(2, 1500)]);
  const torn = { end: 100, rest: 'torn' };
  for (let size = 101; size < bytes.length; size++) expect(readFrames(bytes.subarray(0, size))).toMatchObject(torn);
  for (let sectors = 1; sectors < 16; sectors++)
    expect(readFrames(bytes.map((byte, at) => (at >= 100 && sectors & (1 << (at >> 9)) ? 0 : byte)))).toMatchObject(
      torn,
    );
});

test('frames after a damaged length field are found', () => {
  const bytes = concat([1, 2, 3].map((index) => frame(index, 30))).with(30, 0x7f);
  expect(readFrames(bytes)).toMatchObject({ end: 30, rest: 'damaged', frames: [{ index: 1 }, { index: 3 }] });
});
