// Snapshot pages that most nodes never use. They stay compressed until the guest first accesses them (page-watch.ts).
//
// Format 2, in 32-bit words: a marker, the page count, each page's number, each group's end offset, each group's
// checksum; then the groups, each a zstd frame. Format 1 has no marker or checksums. The file is served in two parts,
// and a node can start with only the first (deferred-pages.ts).
// The decoder is WebAssembly: a JavaScript one keeps the optimizer busy for 100 ms while the first pods start.
//
// Invariant: a page is loaded once, so the guest's later writes are preserved.

import { concat, isZstd, type OffloadBytes, wordBytes } from '../../../base/lib/encoding/bytes.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { createZstdDecoder } from '../../../base/lib/encoding/zstd.ts';
import { pageSize } from './page-watch.ts';

/** The number of pages that are compressed and loaded together. */
const groupSize = 16;
/** An impossible page count, so that readers of format 1 reject the file. */
const format2 = 0xffff_fff2;

/** The second part of the file, while it is being downloaded. */
export interface DeferredPages {
  /** Blocks until it has bytes with this checksum. */
  read(from: number, to: number, sum: number): Uint8Array;
  /** Resolves with the whole part. Never rejects. */
  download(): Promise<Uint8Array>;
}

export interface ColdPages {
  /** Does nothing if the page is already in memory. */
  load(page: number): void;
  loadAll(): void;
}

/** `pages`: by page number, in file order. `compress`: with zstd. */
export function packColdPages(
  pages: ReadonlyMap<number, Uint8Array>,
  compress: (bytes: Uint8Array) => Uint8Array,
): Uint8Array<ArrayBuffer> {
  const all = [...pages.values()];
  const groups: Uint8Array[] = [];
  const ends: number[] = [];
  for (let at = 0; at < all.length; at += groupSize) {
    const group = compress(concat(all.slice(at, at + groupSize)));
    groups.push(group);
    ends.push((ends.at(-1) ?? 0) + group.length);
  }
  const header = wordBytes([format2, pages.size, ...pages.keys(), ...ends, ...groups.map(checksum)]);
  return concat([header, ...groups]);
}

function parse(file: ArrayBuffer) {
  const isFormat2 = new Uint32Array(file, 0, 1)[0] === format2;
  let offset = isFormat2 ? 4 : 0;
  const readWords = (length: number) => {
    const values = new Uint32Array(file, offset, length).slice();
    offset += values.byteLength;
    return values;
  };
  const [count = 0] = readWords(1);
  const pageNumbers = readWords(count);
  const ends = readWords(Math.ceil(count / groupSize));
  const sums = readWords(isFormat2 ? ends.length : 0);
  return { pageNumbers, ends, sums, groups: new Uint8Array(file, offset) };
}

/** Splits a file into a part with at least its first `pageCount` pages, and the deferred rest. */
export function splitColdPages(file: Uint8Array<ArrayBuffer>, pageCount: number) {
  const { ends, groups } = parse(file.buffer);
  const end = groups.byteOffset + (ends[Math.floor(pageCount / groupSize)] ?? groups.length);
  return { initial: file.slice(0, end), deferred: file.slice(end) };
}

const inMemory: OffloadBytes = (bytes) => (from, to) => bytes.subarray(from, to);

/** An offline browser may have cached an older node image, whose groups use deflate. */
async function decompressorFor(groups: Uint8Array): Promise<(group: Uint8Array) => Uint8Array> {
  if (!isZstd(groups)) return (await import('fflate')).inflateSync;
  const decode = await createZstdDecoder();
  return (group) => decode(group, groupSize * pageSize);
}

/** `memory`: the guest's. `offload`: stores the groups. `deferred`: required if `file` is only the first part. */
export async function openColdPages(
  file: ArrayBuffer,
  memory: Uint8Array,
  offload = inMemory,
  deferred?: DeferredPages,
): Promise<ColdPages> {
  const { pageNumbers, ends, sums, groups } = parse(file);
  const unpack = await decompressorFor(groups);
  let available = groups.length;
  let read = deferred ? inMemory(groups) : offload(groups);
  void deferred?.download().then((rest) => {
    read = offload(concat([read(0, available), rest]));
    available += rest.length;
  });
  /** By page: its group, counted from 1; 0 for one that is in memory. */
  const waiting = new Uint16Array(memory.length / pageSize);
  for (const [at, page] of pageNumbers.entries()) waiting[page] = 1 + Math.floor(at / groupSize);

  function readGroup(group: number): Uint8Array {
    const from = ends[group - 1] ?? 0;
    const to = ends[group] ?? 0;
    if (!deferred || to <= available) return read(from, to);
    return deferred.read(from - available, to - available, sums[group] ?? 0);
  }

  function load(page: number): void {
    const group = (waiting[page] ?? 0) - 1;
    if (group < 0) return;
    const out = unpack(readGroup(group));
    const pagesInGroup = pageNumbers.subarray(group * groupSize, (group + 1) * groupSize);
    for (const [at, each] of pagesInGroup.entries()) {
      memory.set(out.subarray(at * pageSize, (at + 1) * pageSize), each * pageSize);
      waiting[each] = 0;
    }
  }
  return { load, loadAll: () => pageNumbers.forEach(load) };
}
