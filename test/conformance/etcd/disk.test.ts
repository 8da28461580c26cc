import 'fake-indexeddb/auto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { forceCloseDatabase } from 'fake-indexeddb';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { CorruptLogError } from '../../../src/base/env/disk.ts';
import { openFileDisk } from '../../../src/base/env/node/file-disk.ts';
import { seededRandom } from '../../../src/base/env/random.ts';
import { createMemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import { openIndexedDbDisk } from '../../../src/base/env/worker/indexeddb-disk.ts';
import { deletedSuite, diskSuite, tornSuite } from './disk-suite.ts';

let next = 0;

diskSuite('memory', async () => {
  const disks = createMemoryDisks();
  return { open: () => disks.open('p') };
});

diskSuite('files', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'disk-'));
  return {
    open: () => openFileDisk(join(directory, 'member')),
    done: () => rm(directory, { recursive: true, force: true }),
  };
});

diskSuite('IndexedDB (imitated; the real one is tested in Chromium)', async () => {
  const name = `suite-${next++}`;
  return { open: () => openIndexedDbDisk(name) };
});

tornSuite('IndexedDB (imitated)', (name) => openIndexedDbDisk(name));
deletedSuite('IndexedDB (imitated)', (name) => openIndexedDbDisk(name));

test('fake IndexedDB: a connection closed by the browser is reopened, even during a write', async () => {
  const opened: IDBDatabase[] = [];
  const spy = vi.spyOn(indexedDB, 'open').mockImplementation((name, version) => {
    const request = IDBFactory.prototype.open.call(indexedDB, name, version);
    request.addEventListener('success', () => opened.push(request.result));
    return request;
  });
  try {
    const disk = openIndexedDbDisk('closing');
    const log = await disk.openLog('wal');
    for (let i = 0; i < 20; i++) {
      const appended = log.append(new Uint8Array([i]));
      if (i % 3 === 0) forceCloseDatabase(opened.at(-1) as never);
      expect(await appended).toBe(i + 1);
      if (i % 3 === 1) forceCloseDatabase(opened.at(-1) as never);
    }
    expect((await log.read()).map(({ data }) => data[0])).toEqual(Array.from({ length: 20 }, (_, i) => i));
    expect(opened.length).toBeGreaterThan(10);
  } finally {
    spy.mockRestore();
  }
});

describe('files after a crash', () => {
  const records = async (change: (bytes: Uint8Array) => Uint8Array) => {
    const directory = await mkdtemp(join(tmpdir(), 'disk-'));
    const log = await openFileDisk(directory).openLog('wal');
    for (const item of ['first', 'second', 'third']) await log.append(new TextEncoder().encode(item));
    log.close();
    const [file] = await readdir(join(directory, 'log'));
    const path = join(directory, 'log', file as string);
    await writeFile(path, change(await readFile(path)));
    try {
      const again = await openFileDisk(directory).openLog('wal');
      const read = (await again.read()).map(({ data }) => new TextDecoder().decode(data));
      const index = await again.append(new Uint8Array([1]));
      again.close();
      return { read, index };
    } finally {
      await rm(directory, { recursive: true, force: true });
    }
  };

  test('a torn tail is truncated at any byte', async () => {
    for (const cut of [1, 4, 5, 12, 21])
      expect(await records((bytes) => bytes.subarray(0, bytes.length - cut))).toEqual({
        read: ['first', 'second'],
        index: 3,
      });
  });

  test('stale bytes after the last durable record are truncated; the same bytes over it are an error', async () => {
    const stale = new Uint8Array(22).fill(0xa5);
    expect((await records((bytes) => Uint8Array.of(...bytes, ...stale))).read).toHaveLength(3);
    for (const over of [stale, new Uint8Array(22)])
      await expect(records((bytes) => Uint8Array.of(...bytes.subarray(0, 45), ...over))).rejects.toThrow(
        'wal.1: damaged record at offset 45',
      );
  });

  test('a file that lost more than its last record is an error', async () => {
    for (const [size, offset] of [
      [0, 0],
      [22, 22],
      [44, 22],
    ])
      await expect(records((bytes) => bytes.subarray(0, size))).rejects.toThrow(
        `wal.1: truncated at offset ${offset}, expected 67 bytes`,
      );
  });

  test.each([2, 3])('missing segment %i of 3 is an error that carries the other records', async (missing) => {
    const directory = await mkdtemp(join(tmpdir(), 'disk-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const log = await openFileDisk(directory).openLog('wal');
    for (const size of [1, 16 << 20, 1]) await log.append(new Uint8Array(size));
    log.close();
    const file = join(directory, 'log', `wal.${missing}`);
    await rm(file);
    const error = (await openFileDisk(directory)
      .openLog('wal')
      .catch((reason: unknown) => reason)) as CorruptLogError;
    expect(error.message).toBe(`${file}: the file is missing`);
    expect(error.readable.map(({ index }) => index)).toEqual([1, 5 - missing]);
  });

  test('zeros that a crash left at the end are truncated', async () => {
    const padded = await records((bytes) => new Uint8Array([...bytes, ...new Uint8Array(100)]));
    expect(padded).toEqual({ read: ['first', 'second', 'third'], index: 4 });
  });

  test('damage is an error, whichever byte it hits', async () => {
    for (let at = 0; at < 3 * 17 + 'firstsecondthird'.length; at++) {
      const flip = (bytes: Uint8Array) => {
        bytes[at] = (bytes[at] as number) ^ 0x41;
        return bytes;
      };
      await expect(records(flip), `byte ${at}`).rejects.toBeInstanceOf(CorruptLogError);
    }
  });

  test('damage of several records is an error, also when they are the last', async () => {
    const [second, third, end] = [17 + 'first'.length, 34 + 'firstsecond'.length, 51 + 'firstsecondthird'.length];
    for (const [from, to] of [
      [0, third],
      [4, third],
      [second + 4, end],
    ] as const) {
      const spoil = (bytes: Uint8Array) => bytes.map((byte, at) => (at >= from && at < to ? byte ^ 0x41 : byte));
      await expect(records(spoil), `bytes ${from} to ${to}`).rejects.toBeInstanceOf(CorruptLogError);
    }
  });
});

test('memory disks lose a suffix of the unacknowledged writes', async () => {
  for (let seed = 1; seed < 30; seed++) {
    const callbacks: (() => void)[] = [];
    const disks = createMemoryDisks({ delay: (done) => void callbacks.push(done), random: seededRandom(seed) });
    const log = await disks.open('p').openLog('wal');
    const acknowledged: number[] = [];
    for (let i = 0; i < 6; i++) void log.append(new Uint8Array([i])).then((index) => acknowledged.push(index));
    for (const done of callbacks.slice(0, 3)) done();
    await Promise.resolve();
    await new Promise((resolve) => setImmediate(resolve));
    const survived = (await (await disks.open('p').openLog('wal')).read()).map((record) => record.index);
    expect(acknowledged).toEqual([1, 2, 3]);
    expect(survived).toEqual(Array.from({ length: survived.length }, (_, i) => i + 1));
    expect(survived.length).toBeGreaterThanOrEqual(3);
  }
});
