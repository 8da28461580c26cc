// Incremental snapshots on disk. Each segment holds the changes since the previous one, so a large state needs few
// writes. The oldest segment that is at most half the size of all newer data is merged with that data. Everything is
// rewritten when more than half is garbage.
//
// The manifest "snapshot/<index>" is written last. A segment's chunks are "snapshot/<index when written>/<n>". Each
// blob starts with a checksum. The rest of a chunk may be gzipped, which shrinks the versions of one key most.
//
// Invariant: all chunks of the latest manifest are on disk. Unreferenced blobs are deleted, old manifests first.

import { withCrypto } from '../../../base/env/crypto.ts';
import { CorruptLogError, type Disk, FullDiskError, locate } from '../../../base/env/disk.ts';
import { concat, gunzip, gzip, isGzip } from '../../../base/lib/encoding/bytes.ts';
import { checksum, isIntact } from '../../../base/lib/encoding/checksum.ts';
import { encodeParts } from '../bytes.ts';
import type { ConfState } from '../raft/types.ts';
import type { StateHead } from './snapshot.ts';

export interface Segment {
  name: string;
  pieces: number;
  /** Before compression. */
  bytes: number;
  /** The last revision covered. */
  to: number;
  gzipped?: boolean;
}

/** A snapshot's log position and metadata. */
export interface SnapshotPoint {
  index: number;
  term: number;
  conf: ConfState;
  head: StateHead;
}

interface Manifest extends SnapshotPoint {
  /** Oldest first. */
  segments?: Segment[];
  /** Legacy format without segments: the number of chunks under the manifest's name. */
  chunks?: number;
}

export interface LoadedSnapshot extends SnapshotPoint {
  chunks: string[];
}

const decoder = new TextDecoder();
const nameOf = (index: number) => `snapshot/${String(index).padStart(16, '0')}`;
const manifestName = /^snapshot\/\d{16}$/;
const piecesOf = ({ name, pieces }: Segment) => Array.from({ length: pieces }, (_, n) => `${name}/${n}`);
const checksumSize = 4;
/** Chunks read concurrently. */
const readAhead = 8;

interface Target {
  disk: Disk;
  isCancelled(): boolean;
}

/** Whether a blob of a member's disk is a gzipped chunk. */
export const isGzippedChunk = (name: string, blob: Uint8Array): boolean =>
  name.includes('snapshot/') && isGzip(blob.subarray(checksumSize));

/** Compresses what follows the space for the checksum. */
async function compressBlob(blob: Uint8Array): Promise<Uint8Array> {
  const compressed = await withCrypto(() => gzip(blob.subarray(checksumSize)));
  return concat([blob.subarray(0, checksumSize), compressed]);
}

/** How many of the oldest segments to reuse. `incoming` and `inUse` are the bytes of new data and of the state. */
export function segmentsToKeep(sizes: readonly number[], incoming: number, inUse: number): number {
  let newer = incoming;
  for (const size of sizes) newer += size;
  if (newer > 2 * inUse) return 0;
  for (const [i, size] of sizes.entries()) {
    newer -= size;
    if (2 * size <= newer) return i;
  }
  return sizes.length;
}

export class DiskSnapshot {
  /** The log index of the latest snapshot, or 0. */
  index = 0;
  private readonly disk: Disk;
  private readonly localDisk: Disk;
  private readonly compresses: boolean;
  private segments: Segment[] = [];
  /** Incremented to cancel a local snapshot in progress, such as when the leader sends one. */
  private replaced = 0;

  /**
   * `compresses` applies to writing. Both kinds of chunk are read. A local snapshot is optional, so if `disk` waits for
   * space, pass the same disk without that as `localDisk`.
   */
  constructor(disk: Disk, compresses = false, localDisk = disk) {
    this.disk = disk;
    this.localDisk = localDisk;
    this.compresses = compresses;
  }

  /** Cancels a snapshot in progress because the disk is being closed or wiped. */
  abandon(): void {
    this.replaced++;
  }

  /** Rejects with CorruptLogError if a blob is missing or corrupt. */
  async load(): Promise<LoadedSnapshot | undefined> {
    const newest = (await this.disk.list()).filter((name) => manifestName.test(name)).at(-1);
    if (!newest) return undefined;
    const { segments, chunks: pieces = 0, ...point } = JSON.parse(await this.read(newest)) as Manifest;
    this.index = point.index;
    this.segments = segments ?? [{ name: newest, pieces, bytes: 0, to: point.head.currentRevision }];
    const names = this.segments.flatMap(piecesOf);
    const chunks = new Array<string>(names.length);
    let next = 0;
    const readRemaining = async () => {
      while (next < names.length) {
        const at = next++;
        chunks[at] = await this.read(names[at] as string);
      }
    };
    await Promise.all(Array.from({ length: readAhead }, readRemaining));
    return { ...point, chunks };
  }

  /** The last revision of the oldest segment, or 0. */
  get oldest(): number {
    return this.segments[0]?.to ?? 0;
  }

  /**
   * Writes a local snapshot. `parts` yields the changes after a revision; see segmentsToKeep for `incoming` and
   * `inUse`. Resolves with false if it was cancelled.
   */
  async write(
    point: SnapshotPoint,
    parts: (after: number) => Iterable<readonly string[]>,
    incoming: number,
    inUse: number,
  ): Promise<boolean> {
    const { replaced } = this;
    const sizes = this.segments.map(({ bytes }) => bytes);
    // A restored backup, like the disk of an earlier release, starts uncompressed.
    const mustCompressAll = this.compresses && this.segments.some(({ gzipped }) => !gzipped);
    const retained = mustCompressAll ? [] : this.segments.slice(0, segmentsToKeep(sizes, incoming, inUse));
    const isCancelled = () => this.replaced !== replaced;
    const target = { disk: this.localDisk, isCancelled };
    try {
      const segment = await this.writeSegment(point, parts(retained.at(-1)?.to ?? 0), target);
      if (isCancelled()) return false;
      await this.finish(point, segment.pieces > 0 ? [...retained, segment] : retained, target);
      return !isCancelled();
    } catch (error) {
      if (error instanceof FullDiskError && this.index !== point.index) await this.discard(point, isCancelled);
      throw error;
    }
  }

  /** Leaves to the WAL the space that an unfinished snapshot has taken. */
  private async discard({ index }: SnapshotPoint, isCancelled: () => boolean): Promise<void> {
    // A write that failed may still have left the manifest, which must not outlive its chunks.
    if (!isCancelled()) await this.disk.delete(nameOf(index));
    for (const name of await this.disk.list())
      if (name.startsWith(`${nameOf(index)}/`) && !isCancelled()) await this.disk.delete(name);
  }

  /** Writes a full snapshot, such as one from the leader or a backup. */
  async replace(point: SnapshotPoint, chunks: readonly string[]): Promise<void> {
    this.replaced++;
    const pieces = chunks.map((chunk) => [chunk]);
    const target = { disk: this.disk, isCancelled: () => false };
    const segment = await this.writeSegment(point, pieces, target);
    await this.finish(point, [segment], target);
  }

  private async writeSegment(
    { index, head }: SnapshotPoint,
    parts: Iterable<readonly string[]>,
    { disk, isCancelled }: Target,
  ): Promise<Segment> {
    const segment: Segment = { name: nameOf(index), pieces: 0, bytes: 0, to: head.currentRevision };
    if (this.compresses) segment.gzipped = true;
    for (const piece of parts) {
      const plain = encodeParts(piece, checksumSize);
      const blob = this.compresses ? await compressBlob(plain) : plain;
      // The snapshot that replaces this one may have the same name.
      if (isCancelled()) break;
      await this.put(disk, `${segment.name}/${segment.pieces++}`, blob);
      segment.bytes += plain.length;
      if (isCancelled()) break;
    }
    return segment;
  }

  /** Writes the manifest and deletes unreferenced blobs. */
  private async finish(point: SnapshotPoint, segments: Segment[], { disk, isCancelled }: Target): Promise<void> {
    const { index, term, conf, head } = point;
    const name = nameOf(index);
    const manifest: Manifest = { index, term, conf, head, segments };
    await this.put(disk, name, encodeParts([JSON.stringify(manifest)], checksumSize));
    if (isCancelled()) return;
    this.index = index;
    this.segments = segments;
    const used = new Set([name, ...segments.flatMap(piecesOf)]);
    const stale = (await this.disk.list()).filter((old) => old.startsWith('snapshot/') && !used.has(old));
    // Delete manifests, whose names are shorter, first, so that none refers to missing chunks.
    stale.sort((a, b) => a.length - b.length);
    for (const old of stale) {
      if (isCancelled()) return;
      await this.disk.delete(old);
    }
  }

  private async read(name: string): Promise<string> {
    const sealed = await this.disk.get(name);
    const location = locate(this.disk, 'blob', name);
    if (!sealed) throw new CorruptLogError(location, 'missing or unreadable');
    if (sealed.length < checksumSize) throw new CorruptLogError(location, `truncated at offset ${sealed.length}`);
    const data = sealed.subarray(checksumSize);
    const sum = new DataView(sealed.buffer, sealed.byteOffset).getUint32(0);
    if (!isIntact(data, sum))
      throw new CorruptLogError(location, `checksum mismatch between offsets 0 and ${sealed.length}`);
    return decoder.decode(isGzip(data) ? await withCrypto(() => gunzip(data)) : data);
  }

  /** `blob` starts with space for its checksum. */
  private put(disk: Disk, name: string, blob: Uint8Array): Promise<void> {
    new DataView(blob.buffer).setUint32(0, checksum(blob.subarray(checksumSize)));
    return disk.put(name, blob);
  }
}
