// A log in IndexedDB. Concurrent records share a row, because fifty small records cost the same as one.

import { CorruptLogError, type LogRecord } from '../disk.ts';
import { ignoreUnreadable, type Reconnecting, seal, strict, unseal } from './indexeddb-database.ts';
import type { BackingLog } from './journal.ts';

/** Rows read in one request while opening. */
const readBatch = 256;
/** The size limit of a shared row. Chromium stores values of 64 KiB or more in separate files. */
const rowBytes = 56 << 10;

export function packRows(records: readonly Uint8Array[]): Uint8Array[][] {
  const rows: Uint8Array[][] = [];
  let freeBytes = 0;
  for (const record of records) {
    if (record.length > freeBytes) {
      rows.push([]);
      freeBytes = rowBytes;
    }
    rows.at(-1)?.push(record);
    freeBytes -= record.length;
  }
  return rows;
}

/** Splits a row into its records, which still include their checksums. An unreadable row yields one damaged record. */
function recordsOf([, last]: [string, number], row: Uint8Array | Uint8Array[] = new Uint8Array()): LogRecord[] {
  const records = [row].flat();
  const first = last - records.length + 1;
  return records.map((data, at) => ({ index: first + at, data }));
}

export class IndexedDbLog implements BackingLog {
  private readonly connection: Reconnecting;
  readonly name: string;
  private readonly location: string;
  next = 1;

  constructor(connection: Reconnecting, name: string, location: string) {
    this.location = location;
    this.connection = connection;
    this.name = name;
  }

  async findEnd(): Promise<void> {
    this.next = await this.connection.use(async (database) => {
      const all = IDBKeyRange.bound([this.name, 0], [this.name, Infinity]);
      const cursor = await database.transaction('records').store.openKeyCursor(all, 'prev');
      const storedNext = (await database.get('next', this.name)) ?? 1;
      const lastIndex = cursor ? (cursor.key[1] as number) : 0;
      return Math.max(storedNext, lastIndex + 1);
    });
  }

  async read(): Promise<LogRecord[]> {
    const out: LogRecord[] = [];
    let damaged: number | undefined;
    for (let from = 0; ;) {
      const rows = await this.readRows(from);
      for (const { index, data: sealed } of rows.flat()) {
        const data = unseal(sealed);
        if (data) out.push({ index, data });
        else damaged ??= index;
        from = index + 1;
      }
      if (rows.length < readBatch) break;
    }
    // transactions are atomic, so not even the last record can be torn
    if (damaged !== undefined) throw new CorruptLogError(this.location, `record ${damaged} is damaged`, out);
    return out;
  }

  private readRows(from: number): Promise<LogRecord[][]> {
    const range = IDBKeyRange.bound([this.name, from], [this.name, Infinity]);
    return this.connection.use(async (database) => {
      const [keys, batch] = await Promise.all([
        database.getAllKeys('records', range, readBatch),
        database.getAll('records', range, readBatch).catch(ignoreUnreadable),
      ]);
      // One unreadable row fails the whole batch, in which case the rows are read one by one.
      const rows =
        batch ?? (await Promise.all(keys.map((key) => database.get('records', key).catch(ignoreUnreadable))));
      return keys.map((key, at) => recordsOf(key, rows[at]));
    });
  }

  async append(data: Uint8Array): Promise<number> {
    const index = this.next++;
    try {
      await this.put(index, [data]);
    } catch (error) {
      // A retry must not leave a gap, which recovery takes for a lost record.
      if (this.next === index + 1) this.next = index;
      throw error;
    }
    return index;
  }

  async appendAll(records: readonly Uint8Array[]): Promise<void> {
    await this.put(this.next, records);
    this.next += records.length;
  }

  private put(first: number, records: readonly Uint8Array[]): Promise<void> {
    const rows = packRows(records.map(seal));
    return this.connection.use(async (database) => {
      const tx = database.transaction('records', 'readwrite', strict);
      let last = first - 1;
      for (const row of rows) {
        last += row.length;
        tx.store.put(row.length === 1 ? (row[0] as Uint8Array) : row, [this.name, last]).catch(() => {});
      }
      tx.commit();
      await tx.done;
    });
  }

  get isUndisturbed(): boolean {
    return this.connection.isUndisturbed;
  }

  journal(): Promise<number | undefined> {
    return this.connection.use((database) => database.get('next', [this.name, 'journal']));
  }

  setJournalId(number: number | undefined): Promise<void> {
    return this.connection.use(async (database) => {
      const tx = database.transaction('next', 'readwrite', strict);
      const key: [string, 'journal'] = [this.name, 'journal'];
      if (number === undefined) tx.store.delete(key).catch(() => {});
      else tx.store.put(number, key).catch(() => {});
      await tx.done;
    });
  }

  dropBefore(first: number): Promise<void> {
    return this.drop('before', first);
  }

  dropFrom(first: number): Promise<void> {
    return this.drop('from', first);
  }

  private drop(side: 'before' | 'from', first: number): Promise<void> {
    const excludeLower = false;
    const excludeUpper = true;
    const keys = {
      before: IDBKeyRange.bound([this.name, 0], [this.name, first], excludeLower, excludeUpper),
      from: IDBKeyRange.bound([this.name, first], [this.name, Infinity]),
    };
    const isRetained = ({ index }: LogRecord) => (side === 'before' ? index >= first : index < first);
    return this.connection.use(async (database) => {
      const tx = database.transaction(['records', 'next'], 'readwrite', strict);
      tx.done.catch(() => {});
      const store = tx.objectStore('records');
      // Only this row can straddle the boundary.
      const boundary = await store.openCursor(keys.from);
      const rest = boundary ? recordsOf(boundary.key, boundary.value).filter(isRetained) : [];
      const row = rest.map(({ data }) => data);
      const last = rest.at(-1);
      store.delete(keys[side]).catch(() => {});
      if (last) store.put(row, [this.name, last.index]).catch(() => {});
      tx.objectStore('next')
        .put(this.next, this.name)
        .catch(() => {});
      await tx.done;
    });
  }

  /** The database stays open with its disk. */
  close(): void {}
}
