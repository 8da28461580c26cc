// Answers the kernel's network block device from a disk of the cluster. The protocol: github.com/NetworkBlockDevice/nbd doc/proto.md, transmission phase with simple replies.
//
// Invariants: a flush is answered when everything answered before it is durable; reads and writes are answered in the order in which they came, and do not wait for a
// flush that came before them; a disk that fails gives the guest an I/O error and no silence.

import type { BlockDevice } from '../../env/block-store.ts';
import { StreamReader } from '../../lib/async/stream-reader.ts';

const requestMagic = 0x25609513;
const replyMagic = 0x67446698;
const headSize = 28;
const commands = { read: 0, write: 1, disconnect: 2, flush: 3, trim: 4 } as const;
const forceUnitAccess = 1;
const ioError = 5;

export interface NbdOptions {
  device: BlockDevice;
  /** Sends a reply; resolves when there is room for the next. */
  reply(bytes: Uint8Array): Promise<void>;
  /** The disk did not do as asked. */
  onError?(error: unknown): void;
}

/** Serves until the requests end. Rejects when they are not NBD's. */
export async function serveNbd(requests: ReadableStream<Uint8Array>, options: NbdOptions): Promise<void> {
  const { device } = options;
  const input = new StreamReader(requests);
  const flushes = new Set<Promise<void>>();
  /** One reply after the other: a long one leaves in parts, and waits between them. */
  let replies: Promise<void> = Promise.resolve();
  /** Answers a request when `work` is done, with what it read. */
  const answer = async (handle: Uint8Array, work: Promise<unknown>) => {
    let error = 0;
    const result = await work.catch((failure) => {
      error = ioError;
      options.onError?.(failure);
    });
    const content = result instanceof Uint8Array ? result : undefined;
    const reply = new Uint8Array(16 + (content?.length ?? 0));
    const out = new DataView(reply.buffer);
    out.setUint32(0, replyMagic);
    out.setUint32(4, error);
    reply.set(handle, 8);
    if (content) reply.set(content, 16);
    replies = replies.then(() => options.reply(reply));
    await replies;
  };
  for (;;) {
    const head = await input.take(headSize);
    if (!head) break;
    const view = new DataView(head.buffer, head.byteOffset);
    if (view.getUint32(0) !== requestMagic) throw new Error('out of step with the network block device');
    const type = view.getUint16(6);
    const offset = Number(view.getBigUint64(16));
    const length = view.getUint32(24);
    const handle = head.subarray(8, 16);
    if (type === commands.disconnect) break;
    const data = type === commands.write ? await input.take(length) : undefined;
    if (type === commands.write && !data) break;
    let work: Promise<unknown> = Promise.resolve();
    if (type === commands.read) work = device.read(offset, length);
    else if (data) work = device.write(offset, data);
    else if (type === commands.trim) work = device.discard(offset, length);
    else if (type !== commands.flush) work = Promise.reject(new Error(`no such request: ${type}`));
    if (type === commands.flush || view.getUint16(4) & forceUnitAccess) {
      const done = answer(
        handle,
        work.then(() => device.flush()),
      ).finally(() => flushes.delete(done));
      // whoever cannot be answered any more sends no more requests either
      done.catch(() => {});
      flushes.add(done);
    } else await answer(handle, work);
  }
  await Promise.all(flushes);
}
