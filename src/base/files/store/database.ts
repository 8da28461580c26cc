// Storage format 1 (docs/contributing/storage-formats.md): the IndexedDB records of a file tree.

import { type DBSchema, type IDBPTransaction, unwrap } from 'idb';
import { Connection, isConnectionClosedError } from '../../env/indexeddb-connection.ts';
import { concat } from '../../lib/encoding/bytes.ts';
import { sharedLength } from '../append.ts';
import { type Change, type Inode, InodeTable } from '../inode-table.ts';
import type { TrashItem } from '../trash.ts';

interface Schema extends DBSchema {
  entries: { key: string; value: Omit<Inode, 'content'> & { path: string; size: number } };
  chunks: { key: [ino: number, offset: number]; value: { ino: number; bytes: Uint8Array } };
  trash: { key: number; value: TrashItem };
  trashContents: { key: number; value: Uint8Array };
  packs: { key: number[]; value: { sizes: number[]; bytes: Uint8Array } };
  meta: { key: 'revision'; value: number };
}

const stores = ['entries', 'chunks', 'trash', 'trashContents', 'packs', 'meta'] as const;
export type Transaction = IDBPTransaction<Schema, typeof stores, 'readwrite'>;

export interface Commit {
  changes: readonly Change[];
  addToTrash: (readonly [TrashItem, Uint8Array])[];
  deleteFromTrash: number[];
}

const chunksOf = (ino: number) => IDBKeyRange.bound([ino, 0], [ino, Infinity]);

/** Cloning a view would store its whole buffer. */
const compact = (bytes: Uint8Array) => (bytes.length === bytes.buffer.byteLength ? bytes : bytes.slice());

export class Database {
  /** Also called when the browser has cleared the database. */
  onCreate = () => {};
  readonly #name: string;
  #connection: Connection<Schema>;
  readonly #closed = new AbortController();

  constructor(name: string) {
    this.#name = name;
    this.#connection = this.#connect();
  }

  /** Aborts once the database is closed or deleted. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Runs `work` in one transaction, and once more if the connection was lost. */
  async transact<T>(work: (transaction: Transaction) => Promise<T>, durability?: 'strict'): Promise<T> {
    const attempt = () =>
      this.#connection.use(async (database) => {
        // Deleted on purpose, so it must not be recreated.
        database.onversionchange = () => this.close();
        const transaction = database.transaction(stores, 'readwrite', { durability });
        const ended = transaction.done.catch(() => {});
        try {
          const result = await work(transaction);
          await transaction.done;
          return result;
        } catch (error) {
          try {
            transaction.abort();
          } catch {
            // It has already been aborted.
          }
          await ended;
          throw transaction.error ?? error;
        }
      });
    try {
      return await attempt();
    } catch (error) {
      if (this.closed.aborted || !isConnectionClosedError(error)) throw error;
      this.#connection.close();
      this.#connection = this.#connect();
      return attempt();
    }
  }

  close(): void {
    this.#closed.abort();
    this.#connection.close();
  }

  #connect(): Connection<Schema> {
    return new Connection<Schema>(this.#name, (database, _from, _to, transaction) => {
      transaction.done.catch(() => {});
      for (const store of stores) database.createObjectStore(store);
      this.onCreate();
    });
  }
}

/** Reads the tree, adding to `contents` the versions that it lacks. */
export async function readTable(transaction: Transaction, contents: Map<number, Uint8Array>): Promise<InodeTable> {
  const store = transaction.objectStore('chunks');
  const entries = await transaction.objectStore('entries').getAll();
  const missing = new Set(
    entries.filter(({ size, version }) => size > 0 && !contents.has(version)).map(({ ino }) => ino),
  );
  const readsWholeStore = missing.size > contents.size;
  const reads = readsWholeStore ? [store.getAll()] : [...missing].map((ino) => store.getAll(chunksOf(ino)));
  const records = await Promise.all(reads);
  const chunks = Map.groupBy(records.flat(), ({ ino }) => ino);
  const table = new InodeTable();
  for (const { path, type, mode, mtime, ino, version } of entries) {
    const parts = (chunks.get(ino) ?? []).map(({ bytes }) => bytes);
    const content = contents.get(version) ?? (parts.length === 1 ? parts[0]! : concat(parts));
    contents.set(version, content);
    table.set(path, { type, mode, mtime, ino, version, content });
  }
  return table;
}

/**
 * Writes a commit on top of `stored`, and returns the new revision. A commit that only deletes stores no revision,
 * because a browser that is over its quota refuses any transaction with a `put`.
 */
export function writeCommit(
  wrapped: Transaction,
  stored: InodeTable,
  { changes, addToTrash, deleteFromTrash }: Commit,
  revision: number,
): number | undefined {
  // Unwrapped, a failure rejects only the transaction instead of one promise per request.
  const transaction = unwrap(wrapped as unknown as IDBPTransaction);
  const store = (name: (typeof stores)[number]) => transaction.objectStore(name);
  const changed = new Set(changes.map(({ path }) => path));
  const inodes = new Map<number, Inode>();
  for (const { after } of changes) {
    if (after) inodes.set(after.ino, after);
  }
  const losesAllLinks = (ino: number) => !inodes.has(ino) && [...stored.links(ino)].every((link) => changed.has(link));

  for (const id of deleteFromTrash) {
    store('trash').delete(id);
    store('trashContents').delete(id);
  }
  for (const { path, before, after } of changes) {
    if (before && losesAllLinks(before.ino)) {
      store('chunks').delete(chunksOf(before.ino));
    }
    if (after) {
      const { content, ...attributes } = after;
      store('entries').put({ ...attributes, path, size: content.length }, path);
    } else store('entries').delete(path);
  }
  for (const { ino, version, content } of inodes.values()) {
    const old = stored.find(ino);
    if (old?.version === version) continue;
    const offset = sharedLength(old?.content, content);
    if (old && offset === 0) store('chunks').delete(chunksOf(ino));
    if (offset < content.length) store('chunks').put({ ino, bytes: compact(content.subarray(offset)) }, [ino, offset]);
  }
  for (const [item, content] of addToTrash) {
    store('trash').put(item, item.id);
    store('trashContents').put(compact(content), item.id);
  }
  if (inodes.size + addToTrash.length === 0) {
    store('meta').delete('revision');
    return undefined;
  }
  store('meta').put(revision, 'revision');
  return revision;
}
