// Block devices shared by the cluster, like a storage array. One process at a time has a disk open.
//
// Invariants: flushed writes survive a crash of the process, tab or browser; opening a disk fences its previous user,
// whose writes then fail; unwritten blocks read as zeros and take no space.

import { Serial } from '../lib/async/serial.ts';

export interface BlockDevice {
  read(offset: number, length: number): Promise<Uint8Array>;
  /** Visible immediately, and durable after the next flush. Takes ownership of `data`. */
  write(offset: number, data: Uint8Array): Promise<void>;
  /** The bytes read as zeros from now on. */
  discard(offset: number, length: number): Promise<void>;
  flush(): Promise<void>;
  close(): Promise<void>;
}

export interface BlockStore {
  open(name: string): Promise<BlockDevice>;
  /** Deletes a disk, if it exists. */
  delete(name: string): Promise<void>;
  /**
   * Copies a consistent snapshot of the durable data of `from`, even while it is open. An unwritten disk copies as
   * empty.
   */
  copy(from: string, to: string): Promise<void>;
}

/** A range of a disk that holds data, in bytes. */
export type Extent = [offset: number, length: number];

/** Sparse storage: numbered chunks of `chunkSize` bytes. All-zero chunks are not stored. */
export interface Chunks {
  /** The numbers of the stored chunks. */
  keys(): Promise<number[]>;
  read(from: number, to: number): Promise<Map<number, Uint8Array>>;
  /** Writes atomically and durably. Undefined deletes a chunk. */
  commit(changes: ReadonlyMap<number, Uint8Array | undefined>): Promise<void>;
  close(): void;
}

/** Browsers store much larger values in separate files, which is slow. */
export const chunkSize = 16 << 10;
/** Dirty chunks beyond this number are written without waiting for a flush. */
const maxDirtyChunks = 1024;
/** How many written chunks are cached. A file system repeatedly changes parts of the same few. */
const maxCachedChunks = 512;

/**
 * Applies part of a change to one chunk. `copyChunk` returns a writable copy of the chunk, and `at` is the offset in
 * it. `from` and `to` are offsets in the change. Returns the new chunk, or undefined if it is all zeros.
 */
type ChunkChange = (copyChunk: () => Uint8Array, at: number, from: number, to: number) => Uint8Array | undefined;

/** A device backed by chunks. Writes are buffered until they are flushed. */
export class ChunkedDevice implements BlockDevice {
  readonly #chunks: Chunks;
  /** Chunks that are not yet durable. Those in `#committing` are being written. */
  #dirty = new Map<number, Uint8Array | undefined>();
  #committing: ReadonlyMap<number, Uint8Array | undefined> = new Map();
  /** Chunks that this device has flushed, most recent last. Nothing else writes while it is open. */
  readonly #cache = new Map<number, Uint8Array | undefined>();
  /** The numbers of the stored chunks. Others need no read. */
  readonly #stored: Promise<Set<number>>;
  readonly #commits = new Serial();
  /** Serializes writes, because changing part of a chunk is a read-modify-write. */
  readonly #writes = new Serial();

  constructor(chunks: Chunks) {
    this.#chunks = chunks;
    this.#stored = chunks.keys().then((numbers) => new Set(numbers));
    this.#stored.catch(() => {});
  }

  async read(offset: number, length: number): Promise<Uint8Array> {
    await this.#writes.ended();
    const out = new Uint8Array(length);
    for (const [number, chunk] of await this.#get(offset, length)) {
      const at = number * chunkSize - offset;
      const from = Math.max(0, -at);
      out.set(chunk.subarray(from, Math.min(chunkSize, length - at)), at + from);
    }
    return out;
  }

  write(offset: number, data: Uint8Array): Promise<void> {
    return this.#change(offset, data.length, (copyChunk, at, from, to) => {
      const chunk = copyChunk();
      chunk.set(data.subarray(from, to), at);
      return chunk;
    });
  }

  discard(offset: number, length: number): Promise<void> {
    return this.#change(offset, length, (copyChunk, at, from, to) =>
      to - from === chunkSize ? undefined : copyChunk().fill(0, at, at + to - from),
    );
  }

  async flush(): Promise<void> {
    await this.#writes.ended();
    await this.#commit();
  }

  async close(): Promise<void> {
    try {
      await this.flush();
    } finally {
      this.#chunks.close();
    }
  }

  /** Calls `apply` for each chunk that the range overlaps, and marks the results as dirty. */
  #change(offset: number, length: number, apply: ChunkChange): Promise<void> {
    return this.#writes.run(async () => {
      const [first, last] = span(offset, length);
      // Fully overwritten chunks need not be read.
      const edges = [first, last].filter(
        (number) => number * chunkSize < offset || (number + 1) * chunkSize > offset + length,
      );
      const known = new Map<number, Uint8Array>();
      for (const number of new Set(edges))
        for (const [key, chunk] of await this.#get(number * chunkSize, chunkSize)) known.set(key, chunk);
      for (let number = first; number <= last; number++) {
        const from = Math.max(0, number * chunkSize - offset);
        const to = Math.min(length, (number + 1) * chunkSize - offset);
        const copyChunk = () => known.get(number)?.slice() ?? new Uint8Array(chunkSize);
        const chunk = apply(copyChunk, offset + from - number * chunkSize, from, to);
        this.#dirty.set(number, chunk && !isEmpty(chunk) ? chunk : undefined);
      }
      if (this.#dirty.size > maxDirtyChunks) await this.#commit();
    });
  }

  async #get(offset: number, length: number): Promise<Map<number, Uint8Array>> {
    const [first, last] = span(offset, length);
    const found = new Map<number, Uint8Array>();
    const stored = await this.#stored;
    const toRead: number[] = [];
    const findInMemory = (number: number) => {
      for (const layer of [this.#dirty, this.#committing, this.#cache]) {
        if (!layer.has(number)) continue;
        const chunk = layer.get(number);
        if (chunk) found.set(number, chunk);
        return;
      }
      if (stored.has(number)) toRead.push(number);
    };
    for (let number = first; number <= last; number++) findInMemory(number);
    if (toRead.length === 0) return found;
    const wanted = new Set(toRead);
    const read = await this.#chunks.read(toRead[0] as number, toRead.at(-1) as number);
    for (const [number, chunk] of read) if (wanted.has(number)) found.set(number, chunk);
    return found;
  }

  /** One transaction at a time; what is written meanwhile goes into the next. */
  #commit(): Promise<void> {
    return this.#commits.run(async () => {
      if (this.#dirty.size === 0) return;
      const changes = this.#dirty;
      this.#committing = changes;
      this.#dirty = new Map();
      try {
        await this.#chunks.commit(changes);
        this.#addToCache(changes, await this.#stored);
      } catch (error) {
        this.#dirty = new Map([...changes, ...this.#dirty]);
        throw error;
      } finally {
        this.#committing = new Map();
      }
    });
  }

  #addToCache(changes: ReadonlyMap<number, Uint8Array | undefined>, stored: Set<number>): void {
    for (const [number, chunk] of changes) {
      if (chunk) stored.add(number);
      else stored.delete(number);
      this.#cache.delete(number);
      this.#cache.set(number, chunk);
    }
    for (const number of this.#cache.keys()) {
      if (this.#cache.size <= maxCachedChunks) break;
      this.#cache.delete(number);
    }
  }
}

function span(offset: number, length: number): [first: number, last: number] {
  return [Math.floor(offset / chunkSize), Math.floor((offset + Math.max(1, length) - 1) / chunkSize)];
}

/** Whether a full chunk is all zeros. It must have its own buffer. */
function isEmpty(chunk: Uint8Array): boolean {
  for (const word of new Uint32Array(chunk.buffer)) if (word !== 0) return false;
  return true;
}
