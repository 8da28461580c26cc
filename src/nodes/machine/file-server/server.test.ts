// The file server, driven with 9P requests as kernels send them.

import { expect, test, vi } from 'vitest';
import type { BlockStore } from '../../../base/env/block-store.ts';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { createMemoryBlocks } from '../../../base/env/simulated/memory-blocks.ts';
import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { fileServer, fileServerHost } from './address.ts';
import { leaseTime } from './locks.ts';
import { startFileServer } from './server.ts';
import { requestTypes } from './session.ts';
import { FieldReader, string, u8, u16, u32, u64 } from './wire.ts';

const flags = { exclusive: 0o200, append: 0o2000 };
const root = u32(0);

function startServer(blocks: BlockStore = createMemoryBlocks()) {
  const network = new LocalNetwork();
  const time = { now: 1_000_000 };
  startFileServer({ blocks, network: network.for(fileServer), clock: { now: () => time.now, after: () => () => {} } });
  let count = 0;

  async function mount(node: string, bytes = 1 << 20) {
    /** Rejects with "errno N". */
    async function call(name: keyof typeof requestTypes, fields: Uint8Array[], id = ++count) {
      const body = concat([u32(0), u8(requestTypes[name]), u16(1), ...fields]);
      const url = `http://${fileServerHost}/?disk=d&node=${node}&bytes=${bytes}&id=${id}`;
      const response = await network.for(node).fetch(url, { method: 'POST', body });
      if (!response.ok) throw new Error(await response.text());
      const reply = new FieldReader(new Uint8Array(await response.arrayBuffer()));
      if (reply.bytes(7)[4] === 7) throw new Error(`errno ${reply.int(4)}`);
      return reply;
    }
    async function walk(...names: string[]) {
      const fid = u32(++count);
      await call('walk', [root, fid, u16(names.length), ...names.map(string)]);
      return fid;
    }
    await call('version', [u32(65536), string('9P2000.L')]);
    await call('attach', [root, u32(0), string(''), string(''), u32(0)]);
    return {
      call,
      walk,
      async create(name: string, openFlags = 0) {
        const fid = await walk();
        await call('lcreate', [fid, string(name), u32(openFlags), u32(0o644), u32(0)]);
        return fid;
      },
      write: async (fid: Uint8Array, text: string, id?: number) =>
        (await call('write', [fid, u64(0), u32(text.length), toBytes(text)], id)).int(4),
      async read(fid: Uint8Array) {
        const reply = await call('read', [fid, u64(0), u32(65536)]);
        return new TextDecoder().decode(reply.bytes(reply.int(4)));
      },
      truncate: (fid: Uint8Array, size: number) =>
        call('setattr', [fid, u32(8), new Uint8Array(12), u64(size), new Uint8Array(32)]),
      remove: (name: string) => call('unlinkat', [root, string(name), u32(0)]),
      async freeBlocks() {
        const reply = await call('statfs', [root]);
        reply.bytes(16);
        return reply.int(8);
      },
      /** Whether it was granted. Type 0 is shared, 1 exclusive and 2 unlocks. */
      lock: async (fid: Uint8Array, type: number, { start = 0, length = 0, blocking = 0 } = {}) =>
        (await call('lock', [fid, u8(type), u32(blocking), u64(start), u64(length), u32(7), string(node)])).int(1) ===
        0,
    };
  }
  return { mount, time, blocks };
}

test('acknowledged changes survive a crash, which also frees files that were deleted while open', async () => {
  const { mount, blocks } = startServer();
  const a = await mount('a');
  await a.write(await a.create('old'), 'kept');
  await a.call('mkdir', [root, string('\xff dir'), u32(0o755), u32(0)]);
  await a.call('renameat', [root, string('old'), await a.walk('\xff dir'), string('new')]);
  const deleted = await a.create('deleted');
  await a.write(deleted, 'secret');
  await a.remove('deleted');
  expect([await a.read(deleted), await a.freeBlocks()]).toEqual(['secret', 254]);

  const b = await startServer(blocks).mount('b');
  expect([await b.read(await b.walk('\xff dir', 'new')), await b.freeBlocks()]).toEqual(['kept', 255]);
  await expect(b.walk('old')).rejects.toThrow('errno 2');
  const fresh = await b.create('fresh');
  await b.truncate(fresh, 3);
  expect(await b.read(fresh)).toBe('\0\0\0');
  // The first server has lost the disk.
  await expect(a.write(deleted, 'late')).rejects.toThrow('errno 5');
});

test('appends go to the end, a repeated request runs once, and only one exclusive create succeeds', async () => {
  const { mount } = startServer();
  const [a, b] = [await mount('a'), await mount('b')];
  const [ofA, ofB] = [await a.create('log', flags.append), await b.create('log', flags.append)];
  await a.write(ofA, 'a', 999);
  await b.write(ofB, 'b');
  await a.write(ofA, 'a', 999);
  expect(await b.read(ofB)).toBe('ab');
  await expect(b.create('log', flags.exclusive)).rejects.toThrow('errno 17');
});

test('a write fills the volume and then fails, until a file is deleted or the volume grows', async () => {
  const { mount } = startServer();
  const a = await mount('a', 8192);
  const file = await a.create('big', flags.append);
  expect(await a.write(file, 'x'.repeat(9000))).toBe(8192);
  await expect(a.write(file, 'x')).rejects.toThrow('errno 28');
  await expect(a.truncate(file, 9000)).rejects.toThrow('errno 28');
  await a.remove('big');
  expect(await a.freeBlocks()).toBe(0);
  await a.call('clunk', [file]);
  expect(await a.freeBlocks()).toBe(2);
  await mount('b', 16384);
  expect(await a.freeBlocks()).toBe(4);
});

test('a directory cannot be moved into itself or replace one that has entries', async () => {
  const a = await startServer().mount('a');
  for (const name of ['x', 'y']) await a.call('mkdir', [root, string(name), u32(0o755), u32(0)]);
  const x = await a.walk('x');
  await a.call('mkdir', [x, string('inner'), u32(0o755), u32(0)]);
  const move = (name: string, to: Uint8Array, newName: string) =>
    a.call('renameat', [root, string(name), to, string(newName)]);
  await expect(move('x', await a.walk('x', 'inner'), 'x')).rejects.toThrow('errno 22');
  await expect(move('y', root, 'x')).rejects.toThrow('errno 39');
  await a.walk('y');
});

test('locks exclude other nodes until they are released, or the node restarts or stays silent', async () => {
  const { mount, time } = startServer();
  const [a, b] = [await mount('a'), await mount('b')];
  const [ofA, ofB] = [await a.create('f'), await b.create('f')];
  expect(await a.lock(ofA, 1, { length: 10 })).toBe(true);
  await a.lock(ofA, 2, { start: 4, length: 2 });
  const takes = (start: number) => b.lock(ofB, 0, { start, length: 1 });
  expect([await takes(3), await takes(4), await takes(6), await takes(10)]).toEqual([false, true, false, true]);
  await a.lock(ofA, 2);
  await b.lock(ofB, 2);

  expect(await a.lock(ofA, 1)).toBe(true);
  // What the kernel sends when a child process closes its copy of the descriptor.
  await a.lock(ofA, 2);
  expect(await b.lock(ofB, 1)).toBe(false);
  time.now += leaseTime;
  expect(await b.lock(ofB, 1)).toBe(true);
  await expect(a.write(ofA, 'stale')).rejects.toThrow('errno 5');

  const again = await a.create('f');
  expect(await a.lock(again, 1)).toBe(false);
  await mount('b');
  expect(await a.lock(again, 1)).toBe(true);
});

test('a disk with other content is refused and left as it is', async () => {
  const { mount, blocks } = startServer();
  const device = await blocks.open('d');
  await device.write(0, toBytes('other'));
  await device.close();
  await expect(mount('a')).rejects.toThrow('the volume is damaged, or a newer version');
  expect(await (await blocks.open('d')).read(0, 6)).toEqual(toBytes('other\0'));
});

test("a write fails while the browser's storage is full, and reading goes on", async () => {
  const blocks = createMemoryBlocks();
  const device = await blocks.open('d');
  const a = await startServer({ ...blocks, open: async () => device }).mount('a');
  const [kept, other] = [await a.create('kept'), await a.create('other')];
  await a.write(kept, 'text');
  vi.spyOn(device, 'flush').mockRejectedValue(new DOMException('full', 'QuotaExceededError'));
  await expect(a.write(other, 'more')).rejects.toThrow('errno 28');
  expect(await a.read(kept)).toBe('text');
});
