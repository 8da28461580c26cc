// The `processDisks` of sandbox format 11: the blobs and log records of each process's disk, as lists of shared pieces.
// The pieces' bytes follow the JSON.

import type { LogRecord } from '../../base/env/disk.ts';
import { type DiskImage, sizeOfImage } from '../../base/env/disk-image.ts';
import { concat, formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { isGzippedChunk } from '../../kubernetes/etcd/server/disk-snapshot.ts';
import { PiecePool } from './piece-pool.ts';
import { damagedSandboxError, type Fields, isSize } from './sandbox-recipe.ts';

/** Disk images, by process name. */
export type ProcessDisks = Map<string, DiskImage>;

/** Volumes are in subfolders. */
export const isProcessName = (name: string): boolean => /^[^/]+$/.test(name);

export const sizeOfDisks = (disks: ProcessDisks = new Map()): number =>
  [...disks.values()].reduce((sum, image) => sum + sizeOfImage(image), 0);

export const hasCompressedSnapshot = (disks: ProcessDisks = new Map()): boolean =>
  [...disks.values()].some(({ blobs }) => [...blobs].some(([name, blob]) => blob && isGzippedChunk(name, blob)));

interface DiskEntry {
  name: string;
  /** An unreadable blob has no `pieces`. */
  blobs: { name: string; pieces?: number[] }[];
  logs: { name: string; damaged: boolean; records: [index: number, ...pieces: number[]][] }[];
}

interface DiskIndex {
  pieceSizes: number[];
  disks: DiskEntry[];
}

/** A small file can describe far more than a tab can hold. No sandbox comes near these limits. */
const limits = { disks: 1000, bytes: 2 ** 31 };

export function diskIndexOf(disks: ProcessDisks): { index: DiskIndex; bytes: Uint8Array } {
  const pool = new PiecePool();
  const entries = [...disks].map(
    ([process, { blobs, logs }]): DiskEntry => ({
      name: process,
      blobs: [...blobs].map(([name, bytes]) => ({ name, ...(bytes && { pieces: pool.add(bytes) }) })),
      logs: [...logs].map(([name, { records, isDamaged }]) => ({
        name,
        damaged: isDamaged,
        records: records.map(({ index, data }) => [index, ...pool.addRecord(data)]),
      })),
    }),
  );
  const pieceSizes = pool.pieces.map(({ length }) => length);
  return { index: { pieceSizes, disks: entries }, bytes: concat(pool.pieces) };
}

const isSizeList = (list: unknown): list is number[] => Array.isArray(list) && list.every(isSize);

const isNamedList = (list: unknown, test: (item: Fields) => boolean): boolean =>
  Array.isArray(list) && list.every((item) => isObject(item) && typeof item['name'] === 'string' && test(item));

/** Indexes start at 1 and increase. */
function isRecordList(list: unknown): boolean {
  if (!Array.isArray(list) || !list.every(isSizeList)) return false;
  let previous = 0;
  for (const [index] of list) {
    if (index === undefined || index <= previous) return false;
    previous = index;
  }
  return true;
}

const isDiskEntry = ({ name, blobs, logs }: Fields): boolean =>
  isProcessName(String(name)) &&
  isNamedList(blobs, ({ pieces = [] }) => isSizeList(pieces)) &&
  isNamedList(logs, ({ damaged, records }) => typeof damaged === 'boolean' && isRecordList(records));

const isDiskIndex = (index: unknown): index is DiskIndex =>
  isObject(index) && isSizeList(index['pieceSizes']) && isNamedList(index['disks'], isDiskEntry);

/** The bytes on all disks. Throws if a piece is missing. */
function sizeOfContents({ pieceSizes, disks }: DiskIndex): number {
  const numbers = disks.flatMap(({ blobs, logs }) => [
    ...blobs.flatMap(({ pieces = [] }) => pieces),
    ...logs.flatMap(({ records }) => records.flatMap(([, ...pieces]) => pieces)),
  ]);
  if (numbers.some((number) => number >= pieceSizes.length)) throw damagedSandboxError();
  return numbers.reduce((sum, number) => sum + pieceSizes[number]!, 0);
}

function imageOf({ blobs, logs }: DiskEntry, pool: readonly Uint8Array[]): DiskImage {
  const join = (numbers: number[]) => concat(numbers.map((number) => pool[number]!));
  const recordOf = ([index, ...pieces]: [number, ...number[]]): LogRecord => ({ index, data: join(pieces) });
  return {
    blobs: new Map(blobs.map(({ name, pieces }) => [name, pieces && join(pieces)])),
    logs: new Map(
      logs.map(({ name, damaged, records }) => [name, { records: records.map(recordOf), isDamaged: damaged }]),
    ),
  };
}

/** Reads the disks that an untrusted index lists. Their size is checked before any memory is allocated. */
export async function readDisks(index: unknown, take: (size: number) => Promise<Uint8Array>): Promise<ProcessDisks> {
  if (!isDiskIndex(index) || index.disks.length > limits.disks) throw damagedSandboxError();
  const poolSize = index.pieceSizes.reduce((sum, size) => sum + size, 0);
  const size = Math.max(poolSize, sizeOfContents(index));
  if (size >= limits.bytes)
    throw new Error(
      `this sandbox has ${formatMegabytes(size)} of etcd data and node files; the limit is ${formatMegabytes(limits.bytes)}`,
    );
  const bytes = await take(poolSize);
  const pool: Uint8Array[] = [];
  let start = 0;
  for (const pieceSize of index.pieceSizes) {
    pool.push(bytes.subarray(start, start + pieceSize));
    start += pieceSize;
  }
  return new Map(index.disks.map((entry) => [entry.name, imageOf(entry, pool)]));
}
