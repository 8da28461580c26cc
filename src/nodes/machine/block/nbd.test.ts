// The network block device's protocol and the disks behind it, without a guest.

import { expect, test } from 'vitest';
import { type BlockDevice, ChunkedDevice, chunkSize } from '../../../base/env/block-store.ts';
import { createMemoryBlocks } from '../../../base/env/simulated/memory-blocks.ts';
import { serveNbd } from './nbd.ts';

const forceUnitAccess = 1;

function request(type: number, offset: number, length: number, data = new Uint8Array(), flags = 0): Uint8Array {
  const out = new Uint8Array(28 + data.length);
  const view = new DataView(out.buffer);
  view.setUint32(0, 0x25609513);
  view.setUint16(4, flags);
  view.setUint16(6, type);
  view.setBigUint64(8, BigInt(offset + 7)); // the handle
  view.setBigUint64(16, BigInt(offset));
  view.setUint32(24, length);
  out.set(data, 28);
  return out;
}

/**
 * Sends requests in arbitrary chunks, and resolves with "error handle content" for each reply. An array argument
 * collects the replies as they arrive.
 */
async function send(device: BlockDevice, ...all: (string[] | Uint8Array)[]): Promise<string[]> {
  const requests = all.filter((each) => each instanceof Uint8Array);
  const bytes = new Uint8Array(await new Blob(requests as Uint8Array<ArrayBuffer>[]).arrayBuffer());
  const stream = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let at = 0; at < bytes.length; at += 1000) controller.enqueue(bytes.slice(at, at + 1000));
      controller.close();
    },
  });
  const replies = all.find((each) => Array.isArray(each)) ?? [];
  await serveNbd(stream, {
    device,
    reply: async (response) => {
      const view = new DataView(response.buffer);
      expect(view.getUint32(0)).toBe(0x67446698);
      replies.push(
        `${view.getUint32(4)} ${Number(view.getBigUint64(8)) - 7} ${new Set(response.subarray(16)).size ? [...new Set(response.subarray(16))] : ''}`.trim(),
      );
    },
  });
  return replies;
}

const [read, write, flush, trim] = [0, 1, 3, 4];

test('only flushed writes survive reopening the disk', async () => {
  const blocks = createMemoryBlocks();
  const first = await blocks.open('d');
  const replies = await send(
    first,
    request(write, 5000, 40_000, new Uint8Array(40_000).fill(7)),
    request(read, 5000, 40_000),
    request(trim, 20_000, 1000),
    request(flush, 0, 0),
    request(write, 100_000, 10, new Uint8Array(10).fill(9), forceUnitAccess),
  );
  expect(replies).toEqual(['0 5000', '0 5000 7', '0 20000', '0 0', '0 100000']);
  expect(await send(first, request(write, 200_000, 10, new Uint8Array(10).fill(8)))).toEqual(['0 200000']);

  const second = await blocks.open('d');
  expect(
    await send(second, request(read, 5000, 15_000), request(read, 20_000, 1000), request(read, 21_000, 24_000)),
  ).toEqual(['0 5000 7', '0 20000 0', '0 21000 7']);
  expect(await send(second, request(read, 0, 5000), request(read, 100_000, 10), request(read, 200_000, 10))).toEqual([
    '0 0 0',
    '0 100000 9',
    '0 200000 0',
  ]);
  // The previous owner is fenced, and gets an I/O error.
  expect(await send(first, request(write, 0, 10, new Uint8Array(10).fill(1)), request(flush, 0, 0))).toEqual([
    '0 0',
    '5 0',
  ]);
  expect(await send(second, request(read, 0, 10))).toEqual(['0 0 0']);
});

test('reads and writes do not wait for a flush, whose reply waits for the disk', async () => {
  const committed: number[][] = [];
  let durable = () => {};
  const device = new ChunkedDevice({
    keys: async () => [],
    read: async () => {
      throw new Error('all of this is known');
    },
    commit: (changes) => {
      committed.push([...changes.keys()]);
      return new Promise((resolve) => {
        durable = resolve;
      });
    },
    close() {},
  });
  const piece = (value: number) => new Uint8Array(chunkSize).fill(value);
  const replies: string[] = [];
  const pending = send(
    device,
    replies,
    request(write, 0, chunkSize, piece(1)),
    request(flush, 1, 0),
    request(read, 0, chunkSize),
    request(write, chunkSize, chunkSize, piece(2)),
  );
  await expect.poll(() => replies).toEqual(['0 0', '0 0 1', `0 ${chunkSize}`]);
  expect(committed[0]).toContain(0);
  durable();
  await pending;
  expect(replies.at(-1)).toBe('0 1');
  // Partially overwriting a recently written chunk needs no disk read.
  expect(await send(device, [], request(write, 10, 10, new Uint8Array(10).fill(3)), request(read, 8, 4))).toEqual([
    '0 10',
    '0 8 1,3',
  ]);
});

test('writes at random places read back as a plain array would', async () => {
  const size = 300_000;
  const plain = new Uint8Array(size);
  const device = await createMemoryBlocks().open('d');
  let seed = 1;
  const next = (below: number) => {
    seed = (seed * 48271) % 0x7fffffff;
    return seed % below;
  };
  const work: Promise<void>[] = [];
  for (let i = 0; i < 300; i++) {
    const offset = next(size - 40_000);
    const data = new Uint8Array(next(40_000) + 1).fill(i % 3 === 0 ? 0 : i);
    plain.set(data, offset);
    work.push(
      i % 7 === 0
        ? device.discard(offset, data.length).then(() => device.write(offset, data))
        : device.write(offset, data),
    );
    if (i % 7 === 0) await Promise.all(work.splice(0));
    if (i % 50 === 0) await device.flush();
  }
  await Promise.all(work);
  const back = await device.read(0, size);
  expect(plain.findIndex((byte, at) => byte !== back[at])).toBe(-1);
});

test('replies are serialized, even for a flush concurrent with a read', async () => {
  const device = await createMemoryBlocks().open('d');
  let [under, most, count] = [0, 0, 0];
  const all = [request(flush, 0, 0), request(read, 0, 9000), request(flush, 0, 0), request(read, 0, 9000)];
  await serveNbd(new Blob(all as Uint8Array<ArrayBuffer>[]).stream(), {
    device,
    reply: async () => {
      most = Math.max(most, ++under);
      await new Promise((resolve) => setTimeout(resolve, 5));
      under--;
      count++;
    },
  });
  expect({ most, count }).toEqual({ most: 1, count: 4 });
});
