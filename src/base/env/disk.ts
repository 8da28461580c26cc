// Durable storage of one process: named append-only logs and small named records (the raft hard state, snapshots).
//
// Invariant: when a promise returned by append or put has resolved, what it wrote survives a crash of the process, the
// tab and the browser. Appends resolve in the order in which they were made; a record is read back whole or not at all
// (each carries a checksum; a torn tail is truncated on open, and any other damage is an error that leaves the data as
// it is).

import type { Closable } from './network.ts';

export interface Disk {
  /** Opens a log, creating it if it is not there. One opener at a time. */
  openLog(name: string): Promise<Log>;
  /** A named blob, or undefined. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** Replaces a named blob, atomically. */
  put(name: string, value: Uint8Array): Promise<void>;
  delete(name: string): Promise<void>;
  /** Names of the blobs, in order. */
  list(): Promise<string[]>;
  /** Deletes all data on this disk. */
  wipe(): Promise<void>;
  /**
   * Moves everything but the blob `keep`, readable or not, to a new location, and resolves with that. Logs must be
   * closed.
   */
  setAside(keep?: string): Promise<string>;
  /** Where a user finds a blob or a log, for messages. */
  locate?(kind: 'blob' | 'log', name: string): string;
}

export interface LogRecord {
  /** 1, 2, 3, ... in append order. Never reused, even after truncation. */
  readonly index: number;
  readonly data: Uint8Array;
}

export interface Log extends Closable {
  /** Describes the incomplete last write that was truncated on open, if the host reports it. */
  readonly tornTail?: string | undefined;
  /** Every record that survived, in order. This or `openLog` rejects with CorruptLogError if one is damaged. */
  read(): Promise<LogRecord[]>;
  /** Appends one record durably; resolves with its index. */
  append(data: Uint8Array): Promise<number>;
  /** Drops records with index < `first` (after a snapshot made them superfluous). */
  dropBefore(first: number): Promise<void>;
  /** Drops records with index >= `first`. */
  dropFrom(first: number): Promise<void>;
}

/** The storage was deleted while the process ran ("clear site data"). Every call rejects with this until `wipe`. */
export class LostDiskError extends Error {
  constructor(disk: string) {
    super(`what was stored as ${disk} has been deleted`);
    this.name = 'LostDiskError';
  }
}

/** The disk is full. Nothing was written. */
export class FullDiskError extends Error {
  constructor(detail = '') {
    super(`no space left on device${detail && `: ${detail}`}`);
    this.name = 'FullDiskError';
  }
}

/** For a write that may be left out. */
export function ignoreFullDisk(error: unknown): undefined {
  if (!(error instanceof FullDiskError)) throw error;
}

export const locate = (disk: Disk, kind: 'blob' | 'log', name: string): string =>
  disk.locate?.(kind, name) ?? `${kind} ${name}`;

/** Stored data is damaged or missing in a way that a crash does not explain. */
export class CorruptLogError extends Error {
  /** The log's intact records, before and after the damage. */
  readonly readable: readonly LogRecord[];

  constructor(location: string, problem: string, readable: readonly LogRecord[] = []) {
    super(`${location}: ${problem}`);
    this.name = 'CorruptLogError';
    this.readable = readable;
  }
}

/** A disk that calls each asynchronous operation through `run`. */
export function interceptDisk(
  disk: Disk,
  run: <T>(operation: () => Promise<T>, needsSpace?: boolean) => Promise<T>,
): Disk {
  return {
    async openLog(name) {
      const log = await run(() => disk.openLog(name));
      return {
        tornTail: log.tornTail,
        read: () => run(() => log.read()),
        append: (data) => run(() => log.append(data), true),
        dropBefore: (first) => run(() => log.dropBefore(first)),
        dropFrom: (first) => run(() => log.dropFrom(first)),
        close: () => log.close(),
      };
    },
    get: (name) => run(() => disk.get(name)),
    put: (name, value) => run(() => disk.put(name, value), true),
    delete: (name) => run(() => disk.delete(name)),
    list: () => run(() => disk.list()),
    wipe: () => run(() => disk.wipe()),
    setAside: (keep) => run(() => disk.setAside(keep), true),
    locate: (kind, name) => locate(disk, kind, name),
  };
}
