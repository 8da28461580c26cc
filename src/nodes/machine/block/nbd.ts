// An NBD server for the guest kernel, backed by a cluster disk. It implements the transmission phase with simple
// replies (github.com/NetworkBlockDevice/nbd, doc/proto.md).
// Invariants: a flush completes once all previously acknowledged writes are durable; reads and writes complete in
// order, without waiting for an earlier flush; a disk failure gives the guest an I/O error, never a hang.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import { StreamReader } from '../../../base/lib/async/stream-reader.ts';

const requestMagic = 0x25609513;
const replyMagic = 0x67446698;
const headSize = 28;
const replyHeadSize = 16;
/** The offsets of the fields in the head of a request and of a reply. */
const inRequest = { magic: 0, flags: 4, type: 6, handle: 8, offset: 16, length: 24 };
const inReply = { magic: 0, error: 4, handle: 8 };
const commands = { read: 0, write: 1, disconnect: 2, flush: 3, trim: 4 } as const;
const forceUnitAccess = 1;
const ioError = 5;

export interface NbdOptions {
  device: BlockDevice;
  /** Sends a reply, with backpressure. */
  reply(bytes: Uint8Array): Promise<void>;
  /** Called when a disk operation fails. */
  onError?(error: unknown): void;
}

/** Serves until the request stream ends. Rejects on a protocol error. */
export async function serveNbd(requests: ReadableStream<Uint8Array>, options: NbdOptions): Promise<void> {
  const { device } = options;
  const input = new StreamReader(requests);
  const flushes = new Set<Promise<void>>();
  /** Serializes replies, because a long one is sent in several asynchronous writes. */
  let replies: Promise<void> = Promise.resolve();
  /** Replies when `work` completes, with any data that it read. */
  const respond = async (handle: Uint8Array, work: Promise<unknown>) => {
    let error = 0;
    const result = await work.catch((failure) => {
      error = ioError;
      options.onError?.(failure);
    });
    const content = result instanceof Uint8Array ? result : undefined;
    const reply = new Uint8Array(replyHeadSize + (content?.length ?? 0));
    const out = new DataView(reply.buffer);
    out.setUint32(inReply.magic, replyMagic);
    out.setUint32(inReply.error, error);
    reply.set(handle, inReply.handle);
    if (content) reply.set(content, replyHeadSize);
    replies = replies.then(() => options.reply(reply));
    await replies;
  };
  for (;;) {
    const head = await input.take(headSize);
    if (!head) break;
    const view = new DataView(head.buffer, head.byteOffset);
    if (view.getUint32(inRequest.magic) !== requestMagic) throw new Error('out of step with the network block device');
    const type = view.getUint16(inRequest.type);
    const offset = Number(view.getBigUint64(inRequest.offset));
    const length = view.getUint32(inRequest.length);
    const handle = head.subarray(inRequest.handle, inRequest.offset);
    if (type === commands.disconnect) break;
    const data = type === commands.write ? await input.take(length) : undefined;
    if (type === commands.write && !data) break;
    let work: Promise<unknown> = Promise.resolve();
    if (type === commands.read) work = device.read(offset, length);
    else if (data) work = device.write(offset, data);
    else if (type === commands.trim) work = device.discard(offset, length);
    else if (type !== commands.flush) work = Promise.reject(new Error(`no such request: ${type}`));
    if (type === commands.flush || view.getUint16(inRequest.flags) & forceUnitAccess) {
      const done = respond(
        handle,
        work.then(() => device.flush()),
      ).finally(() => flushes.delete(done));
      // If replies fail, the request stream has ended too.
      done.catch(() => {});
      flushes.add(done);
    } else await respond(handle, work);
  }
  await Promise.all(flushes);
}
