// An IndexedDB connection that the browser may close at any time: after a storage process crash, cleared site data or
// system sleep.
//
// Invariant: no work hangs on a closed connection. Chromium neither completes nor aborts a transaction that it closes
// in mid-commit.

import { type DBSchema, type IDBPDatabase, type OpenDBCallbacks, openDB } from 'idb';

/** The delay in ms between attempts to reopen a database, and the number of attempts. */
export const reopenDelay = 200;
export const reopenAttempts = 10;

/** The errors of a closed connection: the standard ones, and Safari's after its storage process exits. */
const closedConnectionErrors = ['InvalidStateError', 'AbortError', 'UnknownError'];
export const hasErrorName = (error: unknown, names: readonly string[]) =>
  error instanceof Error && names.includes(error.name);
export const isConnectionClosedError = (error: unknown) => hasErrorName(error, closedConnectionErrors);

/** Those that have not been closed. */
export const connections = new Set<{ close(): void; drain(): Promise<void> }>();

/** In ms. Long enough for a navigation, after which the thread is gone unless the navigation was cancelled. */
const disconnectDuration = 5000;
/** Set once `disconnectDatabases` has been called. No database is opened until it has resolved. */
let mayReconnect: Promise<void> | undefined;
/** Resolves when every call of it so far has finished. */
let drained: Promise<unknown> | undefined;

export class Connection<Schema extends DBSchema> {
  /** False once it is known to be closed. */
  isOpen = true;
  readonly #database: Promise<IDBPDatabase<Schema>>;
  /** The reject functions of pending operations. */
  readonly #pending = new Set<(error: Error) => void>();

  /** The connection closes when the database is to be deleted. */
  constructor(name: string, upgrade: NonNullable<OpenDBCallbacks<Schema>['upgrade']>) {
    const open = () =>
      openDB<Schema>(name, 1, {
        upgrade,
        blocking: (_current, _blocked, event) => {
          this.isOpen = false;
          connections.delete(this);
          (event.target as IDBDatabase).close();
        },
        terminated: () => {
          this.isOpen = false;
          connections.delete(this);
          for (const fail of this.#pending) fail(new DOMException(`the browser closed ${name}`, 'AbortError'));
          this.#pending.clear();
        },
      });
    this.#database = mayReconnect?.then(open) ?? open();
    // The error is reported to callers of `use`.
    this.#database.catch(() => {});
    connections.add(this);
  }

  use<T>(work: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#pending.add(reject);
      this.#database
        .then(work)
        .then(resolve, reject)
        .finally(() => this.#pending.delete(reject));
    });
  }

  close(): void {
    connections.delete(this);
    this.isOpen = false;
    this.#database.then((database) => database.close()).catch(() => {});
  }

  /** Closes it, and resolves when its transactions have ended. */
  drain(): Promise<void> {
    // This transaction ends after all earlier ones, and a closed connection begins no other.
    const last = this.use((database) => database.transaction(database.objectStoreNames, 'readwrite').done);
    this.close();
    return last;
  }
}

/**
 * Prepares a worker for its termination, and resolves when its transactions have ended. If WebKit terminates a worker
 * during a transaction, nothing can use or delete that database until the browser restarts (WebKit bug 324094).
 */
export async function disconnectDatabases(): Promise<void> {
  mayReconnect = new Promise((resolve) => setTimeout(resolve, disconnectDuration));
  drained = Promise.allSettled([drained, ...[...connections].map((connection) => connection.drain())]);
  await drained;
}

export const databaseNames = async (): Promise<string[]> => (await indexedDB.databases()).map(({ name = '' }) => name);

export const hasDatabase = async (name: string): Promise<boolean> => (await databaseNames()).includes(name);
