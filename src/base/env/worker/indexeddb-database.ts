// The IndexedDB database behind a Disk: its schema and reconnection.
//
// Records and blobs start with a four-byte checksum, to detect corruption by the underlying disk.

import type { DBSchema, IDBPDatabase } from 'idb';
import { checksum, isIntact } from '../../lib/encoding/checksum.ts';
import { FullDiskError, LostDiskError } from '../disk.ts';
import {
  Connection,
  hasErrorName,
  isConnectionClosedError,
  reopenAttempts,
  reopenDelay,
} from '../indexeddb-connection.ts';

interface Schema extends DBSchema {
  /** A row is one record, or several in order. Key: [log, index of the last]. */
  records: { key: [string, number]; value: Uint8Array | Uint8Array[] };
  /** The next index of a log whose records were dropped; under [log, 'journal'], the number of its journal. */
  next: { key: string | [string, 'journal']; value: number };
  blobs: { key: string; value: Uint8Array };
}

type Database = IDBPDatabase<Schema>;
export const strict = { durability: 'strict' } as const;

const checksumSize = 4;

/** Prepends a checksum. */
export function seal(data: Uint8Array): Uint8Array {
  const out = new Uint8Array(checksumSize + data.length);
  new DataView(out.buffer).setUint32(0, checksum(data));
  out.set(data, checksumSize);
  return out;
}

/** Removes the checksum. Undefined if the value is missing or damaged. */
export function unseal(sealed: unknown): Uint8Array | undefined {
  if (!(sealed instanceof Uint8Array) || sealed.length < checksumSize) return undefined;
  const data = sealed.subarray(checksumSize);
  const sum = new DataView(sealed.buffer, sealed.byteOffset).getUint32(0);
  return isIntact(data, sum) ? data : undefined;
}

/** For `catch`: Chromium stores a large value in a file of its own, and reports the loss of that file in this way. */
export function ignoreUnreadable(error: unknown): undefined {
  if (!hasErrorName(error, ['NotReadableError'])) throw error;
}

/** A database that is reopened when the browser closes it. The work is then retried, so it must be idempotent. */
export class Reconnecting {
  readonly #name: string;
  #connection: Connection<Schema> | undefined;
  /** Whether any work has succeeded, which proves that the database existed. */
  #known = false;
  /** Whether the database had to be created again after that. */
  #lost = false;

  constructor(name: string) {
    this.#name = name;
  }

  async use<T>(work: (database: Database) => Promise<T>, evenLost = false): Promise<T> {
    for (let tries = 1; ; tries++) {
      this.#connection ??= this.#connect();
      const used = this.#connection;
      try {
        const result = await used.use((database) => {
          if (this.#lost && !evenLost) throw new LostDiskError(this.#name);
          return work(database);
        });
        this.#known = true;
        return result;
      } catch (error) {
        if (hasErrorName(error, ['QuotaExceededError'])) throw new FullDiskError(await storageUse());
        if (!isConnectionClosedError(error) || tries === reopenAttempts) throw error;
        used.close();
        if (this.#connection === used) this.#connection = undefined;
        if (tries > 1) await new Promise((resolve) => setTimeout(resolve, reopenDelay));
      }
    }
  }

  /** Whether it is still the database that was written to, as far as is known without a query. */
  get isUndisturbed(): boolean {
    return !this.#lost && this.#connection?.isOpen === true;
  }

  /** Accepts an empty database after its data was lost. */
  acceptEmpty(): void {
    this.#lost = false;
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }

  #connect(): Connection<Schema> {
    return new Connection<Schema>(this.#name, (database) => {
      this.#lost = this.#known;
      database.createObjectStore('records');
      database.createObjectStore('next');
      database.createObjectStore('blobs');
    });
  }
}

/** The browser's estimate, such as "12 of 60 MB used". */
async function storageUse(): Promise<string> {
  const megabytes = (bytes = 0) => Math.round(bytes / 1e6);
  const estimate = await globalThis.navigator?.storage?.estimate().catch(() => undefined);
  return estimate ? `${megabytes(estimate.usage)} of ${megabytes(estimate.quota)} MB used` : '';
}
