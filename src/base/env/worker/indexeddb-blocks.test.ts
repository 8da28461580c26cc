import 'fake-indexeddb/auto';
import { forceCloseDatabase } from 'fake-indexeddb';
import { deleteDB } from 'idb';
import { beforeEach, expect, test, vi } from 'vitest';
import { chunkSize } from '../block-store.ts';
import { openIndexedDbBlocks } from './indexeddb-blocks.ts';

const store = openIndexedDbBlocks('blocks/');

beforeEach(async () => {
  for (const { name } of await indexedDB.databases()) if (name) await deleteDB(name);
});

test('opening a disk preserves flushed writes and fences the previous owner', async () => {
  const first = await store.open('a');
  await first.write(0, new Uint8Array([1]));
  await first.flush();

  // The first owner is not notified: it can detect the takeover only from the disk.
  const second = await store.open('a');
  await first.write(chunkSize, new Uint8Array([2]));
  await expect(first.flush()).rejects.toThrow('disk a was opened by another process');
  await expect(first.close()).rejects.toThrow('disk a was opened by another process');

  expect((await second.read(0, 1))[0]).toBe(1);
  expect((await second.read(chunkSize, 1))[0]).toBe(0);
  await second.write(0, new Uint8Array([3]));
  await second.flush();
  await second.close();
  const third = await store.open('a');
  expect((await third.read(0, 1))[0]).toBe(3);
  expect((await third.read(chunkSize, 1))[0]).toBe(0);
});

test('a flush in flight during a takeover either fails or is visible to the new owner', async () => {
  for (let steps = 0; steps < 12; steps++) {
    const disk = `race-${steps}`;
    const first = await store.open(disk);
    await first.write(0, new Uint8Array([7]));
    const opening = store.open(disk);
    for (let i = 0; i < steps; i++) await new Promise((resolve) => setImmediate(resolve));
    const flushed = first.flush().then(
      () => true,
      () => false,
    );
    const second = await opening;
    const isThere = (await second.read(0, 1))[0] === 7;
    expect(isThere, `after ${steps} steps`).toBe(await flushed);
  }
});

test('a copy has the durable data, and is fenced independently', async () => {
  const source = await store.open('source');
  await source.write(5 * chunkSize, new Uint8Array([9]));
  await source.flush();
  await store.copy('source', 'copy');
  const copy = await store.open('copy');
  expect((await copy.read(5 * chunkSize, 1))[0]).toBe(9);
  await source.write(0, new Uint8Array([1]));
  await source.flush();
  expect((await copy.read(0, 1))[0]).toBe(0);
});

test('reconnects when the browser closes the connection, even during a flush, but does not recreate a deleted disk', async () => {
  const opened: IDBDatabase[] = [];
  const spy = vi.spyOn(indexedDB, 'open').mockImplementation((name, version) => {
    const request = IDBFactory.prototype.open.call(indexedDB, name, version);
    request.addEventListener('success', () => opened.push(request.result));
    return request;
  });
  try {
    const disk = await store.open('closing');
    for (let i = 0; i < 12; i++) {
      await disk.write(i * chunkSize, new Uint8Array([i + 1]));
      const flushed = disk.flush();
      if (i % 3 === 0) forceCloseDatabase(opened.at(-1) as never);
      await flushed;
      if (i % 3 === 1) forceCloseDatabase(opened.at(-1) as never);
    }
    expect(opened.length).toBeGreaterThan(5);
    const next = await store.open('closing');
    for (let i = 0; i < 12; i++) expect((await next.read(i * chunkSize, 1))[0]).toBe(i + 1);
    await expect(disk.write(0, new Uint8Array([99])).then(() => disk.flush())).rejects.toThrow(
      'opened by another process',
    );
    await store.delete('closing');
    await next.write(0, new Uint8Array(chunkSize).fill(1));
    await expect(next.flush()).rejects.toThrow();
    expect((await indexedDB.databases()).map(({ name }) => name)).toEqual([]);

    const old = await store.open('again');
    await store.delete('again');
    const created = await store.open('again');
    await old.write(0, new Uint8Array(chunkSize).fill(1));
    await expect(old.flush()).rejects.toThrow('opened by another process');
    expect((await created.read(0, 1))[0]).toBe(0);
  } finally {
    spy.mockRestore();
  }
});
