// Reads the image of a disk in IndexedDB, and writes one to a new disk. Both work on the main thread.

import { CorruptLogError, type LogRecord } from '../disk.ts';
import type { DiskImage, LogImage } from '../disk-image.ts';
import type { SegmentFolder } from '../disk-segments.ts';
import { ignoreUnreadable, Reconnecting, seal, strict, unseal } from './indexeddb-database.ts';
import { journalFolder } from './indexeddb-disk.ts';
import { IndexedDbLog, packRows } from './indexeddb-log.ts';
import { journalLock, readWithJournal } from './journal.ts';

/** Has no checksum, so it reads as a damaged blob or record. */
const damagedValue = new Uint8Array();

/** The database must exist, and nothing may write to it meanwhile. Works when storage is full. */
export async function readDiskImage(name: string, journals: SegmentFolder = journalFolder): Promise<DiskImage> {
  const connection = new Reconnecting(name);
  async function readBlob(blob: string): Promise<[string, Uint8Array | undefined]> {
    const sealed = await connection.use((database) => database.get('blobs', blob).catch(ignoreUnreadable));
    return [blob, unseal(sealed)];
  }
  async function readLog(log: string): Promise<[string, LogImage]> {
    try {
      const read = () => readWithJournal(new IndexedDbLog(connection, log, name), journals, name);
      const records = await navigator.locks.request(journalLock, { mode: 'shared' }, read);
      return [log, { records, isDamaged: false }];
    } catch (error) {
      if (!(error instanceof CorruptLogError)) throw error;
      return [log, { records: error.readable, isDamaged: true }];
    }
  }
  try {
    const [blobNames, rowKeys, nextKeys] = await connection.use((database) =>
      Promise.all([database.getAllKeys('blobs'), database.getAllKeys('records'), database.getAllKeys('next')]),
    );
    // A log whose records are all in its journal has no row yet.
    const logNames = new Set([...rowKeys, ...nextKeys].map((key) => (Array.isArray(key) ? key[0] : key)));
    const [blobs, logs] = await Promise.all([
      Promise.all(blobNames.map(readBlob)),
      Promise.all([...logNames].map(readLog)),
    ]);
    return { blobs: new Map(blobs), logs: new Map(logs) };
  } finally {
    connection.close();
  }
}

/** Splits records wherever an index is skipped, because the records of a row are consecutive. */
function consecutiveRuns(records: readonly LogRecord[]): LogRecord[][] {
  const runs: LogRecord[][] = [];
  for (const [at, record] of records.entries()) {
    if (records[at - 1]?.index !== record.index - 1) runs.push([]);
    runs.at(-1)?.push(record);
  }
  return runs;
}

/** Groups a log's records into rows, keyed by the index of each row's last record. */
function rowsOf({ records, isDamaged }: LogImage): Map<number, Uint8Array[]> {
  const rows = new Map<number, Uint8Array[]>();
  let last = 0;
  for (const run of consecutiveRuns(records)) {
    last = run[0]!.index - 1;
    for (const row of packRows(run.map(({ data }) => seal(data)))) {
      last += row.length;
      rows.set(last, row);
    }
  }
  if (isDamaged) rows.set(last + 1, [damagedValue]);
  return rows;
}

/** Fills an empty disk, in one transaction. */
export async function writeDiskImage(name: string, { blobs, logs }: DiskImage): Promise<void> {
  const connection = new Reconnecting(name);
  try {
    await connection.use(async (database) => {
      const tx = database.transaction(['blobs', 'records'], 'readwrite', strict);
      const [blobStore, recordStore] = [tx.objectStore('blobs'), tx.objectStore('records')];
      for (const [blob, value] of blobs) blobStore.put(value ? seal(value) : damagedValue, blob).catch(() => {});
      for (const [log, image] of logs)
        for (const [last, row] of rowsOf(image)) recordStore.put(row, [log, last]).catch(() => {});
      await tx.done;
    });
  } finally {
    connection.close();
  }
}
