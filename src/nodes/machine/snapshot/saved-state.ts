// The snapshot format: v86's state, with the nonzero memory pages stored separately.
// v86 needs its state in one buffer and copies it twice. These pages are instead decompressed straight into guest
// memory, and the others stay untouched, so they cost nothing until the guest uses them.
// Layout: u32 state length, u32 page count, the state, a u32 number for each page, the pages.
// It relies on v86's `mem8`, `pack_memory` and `unpack_memory`.

import { concat, isGzip, wordBytes } from '../../../base/lib/encoding/bytes.ts';
import { pageSize } from './page-watch.ts';

const biosEnd = 1 << 20;
const headerBytes = 8;
const bytesPerPageNumber = 4;
/** Compressed bytes per chunk, which bounds the buffered decompressed data. */
const chunkSize = 1 << 17;

interface Packed {
  bitmap: { get(page: number): number };
  packed_memory: Uint8Array;
}

export interface Saveable {
  v86: { cpu: { mem8: Uint8Array; pack_memory(): Packed; unpack_memory(): void } };
  save_state(): Promise<ArrayBuffer>;
  restore_state(state: ArrayBuffer): Promise<void>;
}

const fileOf = (state: Uint8Array, numbers: number[], pages: Uint8Array[]) =>
  concat([wordBytes([state.length, numbers.length]), state, wordBytes(numbers), ...pages]).buffer;

export async function saveState(emulator: Saveable): Promise<ArrayBuffer> {
  const { cpu } = emulator.v86;
  const { pack_memory } = cpu;
  const { bitmap, packed_memory: pages } = cpu.pack_memory();
  cpu.pack_memory = () => ({ bitmap, packed_memory: new Uint8Array() });
  const state = new Uint8Array(await emulator.save_state());
  cpu.pack_memory = pack_memory;
  const numbers: number[] = [];
  for (let page = 0; numbers.length < pages.length / pageSize; page++) if (bitmap.get(page)) numbers.push(page);
  return fileOf(state, numbers, [pages]);
}

/** Splits an uncompressed snapshot into one with the `used` and BIOS pages, and the cold pages by number. */
export function splitState(file: ArrayBuffer, used: ReadonlySet<number>) {
  const [length = 0, count = 0] = new Uint32Array(file, 0, 2);
  const pagesAt = headerBytes + length + bytesPerPageNumber * count;
  const hot = new Map<number, Uint8Array>();
  const cold = new Map<number, Uint8Array>();
  for (const [at, page] of new Uint32Array(file.slice(headerBytes + length, pagesAt)).entries()) {
    const isHot = used.has(page) || page * pageSize < biosEnd;
    (isHot ? hot : cold).set(page, new Uint8Array(file, pagesAt + at * pageSize, pageSize));
  }
  return { state: fileOf(new Uint8Array(file, headerBytes, length), [...hot.keys()], [...hot.values()]), cold };
}

/** Restores an optionally gzipped snapshot into an emulator that has not run. Rejects if it is corrupt. */
export async function restoreState(emulator: Saveable, file: ArrayBuffer): Promise<void> {
  const { cpu } = emulator.v86;
  const fill = fillerFrom(new Uint8Array(file));
  const [length = 0, count = 0] = new Uint32Array((await fill(new Uint8Array(headerBytes))).buffer);
  const state = await fill(new Uint8Array(length));
  const numbers = new Uint32Array((await fill(new Uint8Array(bytesPerPageNumber * count))).buffer);
  cpu.mem8.subarray(0, biosEnd).fill(0);
  // Fill each run of consecutive pages with one read.
  for (let first = 0, at = 0; at < count; at++) {
    const end = (numbers[at] ?? 0) + 1;
    if (numbers[at + 1] === end) continue;
    await fill(cpu.mem8.subarray((numbers[first] ?? 0) * pageSize, end * pageSize));
    first = at + 1;
  }
  // Read to the end, to verify gzip's checksum.
  await fill();
  cpu.unpack_memory = () => {};
  await emulator.restore_state(state.buffer as ArrayBuffer);
}

/** Returns a function that fills an array with the file's next bytes or, without an array, checks for EOF. */
function fillerFrom(file: Uint8Array<ArrayBuffer>): (into?: Uint8Array) => Promise<Uint8Array> {
  let offset = 0;
  const stream = new ReadableStream<Uint8Array<ArrayBuffer>>({
    pull(controller) {
      if (offset >= file.length) controller.close();
      else controller.enqueue(file.subarray(offset, offset + chunkSize));
      offset += chunkSize;
    },
  });
  const reader = (isGzip(file) ? stream.pipeThrough(new DecompressionStream('gzip')) : stream).getReader();
  let rest = new Uint8Array();
  return async (into) => {
    if (!into) {
      if (rest.length > 0 || !(await reader.read()).done) throw new Error('the saved machine is longer than it says');
      return rest;
    }
    for (let at = 0; at < into.length;) {
      if (rest.length === 0) {
        const { done, value } = await reader.read();
        if (done) throw new Error('the saved machine is cut short');
        rest = value;
      }
      const part = rest.subarray(0, into.length - at);
      into.set(part, at);
      at += part.length;
      rest = rest.subarray(part.length);
    }
    return into;
  };
}
