import { gzipSync } from 'node:zlib';
import { Zstd } from '@hpcc-js/wasm-zstd';
import { expect, test } from 'vitest';
import { concat } from '../../base/lib/encoding/bytes.ts';
import { unpackBytes } from './decompress.ts';

const block = 1 << 17;

/** A zstd frame with this many RLE blocks. */
function zstdOf(blocks: number, head = [0, 0x38]): Uint8Array<ArrayBuffer> {
  const repeated = (at: number) => [2 + Number(at === blocks - 1), 0, 0x10, 7];
  return Uint8Array.from([
    0x28,
    0xb5,
    0x2f,
    0xfd,
    ...head,
    ...Array.from({ length: blocks }, (_, at) => repeated(at)).flat(),
  ]);
}
const skipped = Uint8Array.of(0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 9, 9);

test.each([
  ['plain', new Uint8Array(4 * block).fill(7)],
  ['gzip', new Uint8Array(gzipSync(new Uint8Array(4 * block).fill(7)))],
  ['zstd', zstdOf(4)],
  ['zstd that tells its size', zstdOf(4, [0xa0, 0, 0, 8, 0])],
  ['zstd with a window of 512 MB', zstdOf(4, [0, 19 << 3])],
  ['zstd in several frames', concat([zstdOf(1), skipped, zstdOf(3), skipped])],
])('%s decompresses at the size limit, but not one byte over it', async (_, bytes) => {
  expect(Buffer.alloc(4 * block, 7).equals(await unpackBytes(bytes, 4 * block))).toBe(true);
  await expect(unpackBytes(bytes, 4 * block - 1)).rejects.toThrow('it is too large when unpacked');
});

test('rejects a 20 GB decompression bomb, and a declared size of 2 GB', async () => {
  for (const bytes of [zstdOf(160_000), zstdOf(1, [0xa0, 0, 0, 0, 0x7f])])
    await expect(unpackBytes(bytes)).rejects.toThrow('it is too large when unpacked: the image size limit is 1074 MB');
});

const zstd = await Zstd.load();
const text = (length: number) =>
  new TextEncoder().encode(Array.from({ length }, (_, at) => (at * at) % 9973).join(' ')).slice(0, length);

test.each([0, 1, 300, 70_000, 300_000])('decompresses %i bytes of zstd, alone and twice in a row', async (length) => {
  const frame = zstd.compress(text(length));
  expect(Buffer.from(text(length)).equals(await unpackBytes(concat([frame])))).toBe(true);
  expect(Buffer.concat([text(length), text(length)]).equals(await unpackBytes(concat([frame, frame])))).toBe(true);
});

const compressed = concat([zstd.compress(text(70_000))]);
/** "plain", with a checksum. */
const checked = new Uint8Array(Buffer.from('KLUv/QRYKQAAcGxhaW4auZnn', 'base64'));

test.each([
  ['a wrong checksum', checked.with(10, 0)],
  ['a corrupt block', compressed.slice().fill(255, 20, 60)],
  ['a missing end', compressed.slice(0, -1)],
  ['trailing garbage', concat([compressed, text(9)])],
  ['more content than declared', zstdOf(4, [0x80, 0x38, 0, 0, 6, 0])],
  ['less content than declared', zstdOf(4, [0x80, 0x38, 0, 0, 9, 0])],
  ['a window of 2 GB', zstdOf(1, [0, 21 << 3])],
])('rejects zstd with %s', async (_, bytes) => {
  await expect(unpackBytes(bytes)).rejects.toThrow('invalid zstd data');
});
