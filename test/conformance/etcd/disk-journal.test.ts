// Tests the write-ahead journal of an IndexedDB log, using in-memory files with injected failures.
// test/browser/etcd-kills.test.ts covers real OPFS files.

import 'fake-indexeddb/auto';
import { afterEach, expect, test, vi } from 'vitest';
import { CorruptLogError, FullDiskError, type Log } from '../../../src/base/env/disk.ts';
import type { SegmentFile, SegmentFolder } from '../../../src/base/env/disk-segments.ts';
import { Reconnecting } from '../../../src/base/env/worker/indexeddb-database.ts';
import { openIndexedDbDisk } from '../../../src/base/env/worker/indexeddb-disk.ts';
import { readDiskImage } from '../../../src/base/env/worker/indexeddb-image.ts';
import { IndexedDbLog } from '../../../src/base/env/worker/indexeddb-log.ts';
import { detachJournal } from '../../../src/base/env/worker/journal.ts';
import { concat } from '../../../src/base/lib/encoding/bytes.ts';
import { deletedSuite, diskSuite } from './disk-suite.ts';

class Folder implements SegmentFolder {
  readonly files = new Map<string, { bytes: Uint8Array }>();
  failingOperation: 'open' | 'append' | 'truncate' | undefined;

  get only(): { bytes: Uint8Array } {
    expect(this.files.size).toBe(1);
    return [...this.files.values()][0] as { bytes: Uint8Array };
  }

  list = async () => [...this.files.keys()];
  remove = async (name: string) => void this.files.delete(name);

  async open(name: string): Promise<SegmentFile> {
    const injectFailure = (operation: string) => {
      if (this.failingOperation === operation) throw new Error(`no ${operation}`);
    };
    injectFailure('open');
    const file = this.files.get(name) ?? { bytes: new Uint8Array() };
    this.files.set(name, file);
    return {
      size: () => file.bytes.length,
      readAll: () => file.bytes,
      append(bytes) {
        file.bytes = concat([file.bytes, bytes.subarray(0, 10)]);
        injectFailure('append');
        file.bytes = concat([file.bytes, bytes.subarray(10)]);
      },
      truncate(size) {
        injectFailure('truncate');
        file.bytes = file.bytes.slice(0, size);
      },
      close() {},
    };
  }
}

function setUp() {
  const [name, folder] = [`drydock/a b/${Math.random()}`, new Folder()];
  const disk = () => openIndexedDbDisk(name, folder);
  const open = () => disk().openLog('wal');
  /** Reads the log as a restarted process would. */
  const readAfterRestart = async () => (await (await open()).read()).map(({ data }) => data[0]);
  return { name, folder, disk, open, readAfterRestart };
}

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at + 1);
const write = (log: Log, numbers: number[]) => Promise.all(numbers.map((each) => log.append(Uint8Array.of(each))));

afterEach(() => vi.restoreAllMocks());

diskSuite('IndexedDB with a journal', async () => ({ open: setUp().disk }));
const shared = new Folder();
deletedSuite('IndexedDB with a journal', (name) => openIndexedDbDisk(name, shared));

test('200 small records take one transaction, and a large one keeps its place among them', async () => {
  const { open, readAfterRestart } = setUp();
  const log = await open();
  const transactions = vi.spyOn(IDBDatabase.prototype, 'transaction');
  expect(await write(log, upTo(200))).toEqual(upTo(200));
  expect(transactions).toHaveBeenCalledTimes(1);
  await Promise.all([log.append(new Uint8Array(1 << 20).fill(201)), write(log, [202])]);
  expect(await readAfterRestart()).toEqual(upTo(202));
});

test('a log of format 1 gets a journal, and is not opened without it from then on', async () => {
  const { folder, open, readAfterRestart } = setUp();
  folder.failingOperation = 'open';
  await write(await open(), [1, 2]);
  folder.failingOperation = undefined;
  await write(await open(), [3]);
  folder.failingOperation = 'open';
  await expect(open()).rejects.toThrow('no open');
  folder.failingOperation = undefined;
  expect(await readAfterRestart()).toEqual([1, 2, 3]);
});

test.each(['append', 'truncate'] as const)('a file that cannot %s loses and repeats nothing', async (operation) => {
  for (const later of [[], [141, 142]]) {
    const { folder, open, readAfterRestart } = setUp();
    const log = await open();
    await write(log, [1]);
    folder.failingOperation = operation;
    await write(log, upTo(140).slice(1));
    folder.failingOperation = undefined;
    await write(log, later);
    expect(await readAfterRestart()).toEqual([...upTo(140), ...later]);
  }
});

test.each([5, 140])(
  'an image of %i records includes the journal, reports its loss and writes nothing',
  async (count) => {
    const { name, folder, open } = setUp();
    const read = async () => (await readDiskImage(name, folder)).logs.get('wal');
    await write(await open(), upTo(count));
    const { bytes } = folder.only;
    const put = vi.spyOn(IDBObjectStore.prototype, 'put');
    const records = upTo(count).map((index) => ({ index, data: Uint8Array.of(index) }));
    expect(await read()).toMatchObject({ records, isDamaged: false });
    expect(put).not.toHaveBeenCalled();
    expect(folder.only.bytes).toBe(bytes);
    folder.files.clear();
    expect(await read()).toEqual({ records: records.slice(0, count === 5 ? 0 : 129), isDamaged: true });
  },
);

test('a full database rejects the newest record alone', async () => {
  const { open, readAfterRestart } = setUp();
  const log = await open();
  await write(log, upTo(128));
  vi.spyOn(IDBDatabase.prototype, 'transaction').mockImplementationOnce(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  await expect(write(log, [129])).rejects.toBeInstanceOf(FullDiskError);
  expect(await readAfterRestart()).toEqual(upTo(128));
});

test('a journal that cannot be checkpointed is still read, and is checkpointed when there is space', async () => {
  const { open, readAfterRestart } = setUp();
  await write(await open(), upTo(5));
  const full = vi.spyOn(IndexedDbLog.prototype, 'appendAll').mockRejectedValue(new FullDiskError());
  const log = await open();
  expect((await log.read()).map(({ index }) => index)).toEqual(upTo(5));
  await expect(write(log, [6])).rejects.toBeInstanceOf(FullDiskError);
  full.mockRestore();
  await write(log, [6]);
  expect(await readAfterRestart()).toEqual(upTo(6));
});

test('a torn last record is truncated; a corrupt record or a missing first one is an error', async () => {
  const frame = 18;
  const after = async (change: (bytes: Uint8Array) => Uint8Array) => {
    const { folder, open, readAfterRestart } = setUp();
    await write(await open(), [1, 2, 3]);
    folder.only.bytes = change(folder.only.bytes);
    await write(await open(), [4]);
    return readAfterRestart();
  };
  for (const cut of upTo(frame)) expect(await after((bytes) => bytes.slice(0, -cut))).toEqual([1, 2, 4]);
  for (let at = 0; at < 3 * frame; at++)
    await expect(after((bytes) => bytes.with(at, (bytes[at] ?? 0) ^ 0x41))).rejects.toBeInstanceOf(CorruptLogError);
  await expect(after((bytes) => bytes.slice(frame))).rejects.toBeInstanceOf(CorruptLogError);
});

test('a journal that was deleted between runs is an error at every start', async () => {
  const { folder, open } = setUp();
  await write(await open(), [1, 2]);
  await write(await open(), [3]);
  folder.files.clear();
  await expect(open()).rejects.toThrow('the file is missing');
  await expect(open()).rejects.toMatchObject({ readable: [{ index: 1 }, { index: 2 }] });
});

test('setAside keeps the rows and the bytes of a damaged journal', async () => {
  const { folder, disk, open, readAfterRestart } = setUp();
  await write(await open(), [1, 2]);
  await write(await open(), [3, 4, 5]);
  const damaged = folder.only.bytes.with(20, 9);
  folder.only.bytes = damaged;
  const [file] = await folder.list();
  await expect(open()).rejects.toThrow(`OPFS file "${file}": damaged record at offset 18`);
  const copy = openIndexedDbDisk((await disk().setAside()).split('"')[1] as string, folder);
  expect(await readAfterRestart()).toEqual([]);
  expect(await copy.get(`journals/${file}`)).toEqual(damaged);
  await expect(copy.openLog('wal')).rejects.toMatchObject({ readable: [{ index: 1 }, { index: 2 }] });
});

test('setAside clears and copies nothing while a journal cannot be listed', async () => {
  const { name, folder, disk, open, readAfterRestart } = setUp();
  await write(await open(), [1, 2]);
  vi.spyOn(folder, 'list').mockRejectedValueOnce(new Error('no list'));
  await expect(disk().setAside()).rejects.toThrow('no list');
  expect(await indexedDB.databases()).not.toContainEqual(expect.objectContaining({ name: `damaged/${name}/1` }));
  expect(await readAfterRestart()).toEqual([1, 2]);
});

test('setAside works without files if the disk has no journal', async () => {
  const { folder, disk, open, readAfterRestart } = setUp();
  folder.failingOperation = 'open';
  vi.spyOn(folder, 'list').mockRejectedValue(new Error('no list'));
  const log = await open();
  await write(log, [1, 2]);
  await log.dropBefore(2);
  await disk().setAside();
  expect(await readAfterRestart()).toEqual([]);
});

test('a journal that is deleted while in use is abandoned at the next checkpoint, losing no records', async () => {
  const { folder, open, readAfterRestart } = setUp();
  const log = await open();
  folder.files.clear();
  await write(log, upTo(140));
  expect(await readAfterRestart()).toEqual(upTo(140));
});

test('the journal of a wiped disk is deleted unread', async () => {
  const { folder, disk, open, readAfterRestart } = setUp();
  await write(await open(), [1, 2]);
  await disk().wipe();
  expect(await readAfterRestart()).toEqual([]);
  expect(folder.only.bytes).toHaveLength(0);
});

test('writes by a terminating process are read by the successor waiting for the file', async () => {
  const { folder, open, readAfterRestart } = setUp();
  const dying = await open();
  vi.spyOn(folder, 'open').mockImplementationOnce((name) => write(dying, upTo(140)).then(() => folder.open(name)));
  expect(await readAfterRestart()).toEqual(upTo(140));
});

test('drops exactly the requested records, regardless of row boundaries', async () => {
  for (const first of upTo(9))
    for (const end of upTo(9)) {
      const { open } = setUp();
      const log = await open();
      // three to a row
      for (const number of upTo(7)) await log.append(new Uint8Array(16 << 10).fill(number));
      await Promise.all([log.dropBefore(first), log.dropFrom(end), write(log, [8])]);
      const left = [...upTo(7).filter((number) => number >= first && number < end), 8];
      const records = await (await open()).read();
      expect(records.map(({ index, data }) => [index, data[0]])).toEqual(left.map((number) => [number, number]));
    }
});

const detach = (name: string, folder: Folder) =>
  detachJournal(new IndexedDbLog(new Reconnecting(name), 'wal', name), folder, name);

test('a detached journal can be deleted', async () => {
  const { name, folder, open, readAfterRestart } = setUp();
  await write(await open(), upTo(150));
  await detach(name, folder);
  folder.files.clear();
  expect(await readAfterRestart()).toEqual(upTo(150));
});

test('a damaged journal is not detached', async () => {
  const { name, folder, open } = setUp();
  await write(await open(), upTo(3));
  folder.only.bytes[17]! ^= 1;
  await expect(detach(name, folder)).rejects.toThrow(CorruptLogError);
  await expect(open()).rejects.toThrow(CorruptLogError);
});
