// Framing for exec, attach and port-forward over fetch. The POST body and the response body are both streams of type
// `channelStreamType` that carry frames:
//
//   uint32 payload length (big endian) | uint8 channel | payload
//
// Channels follow Kubernetes' remote command protocol v5: 0 stdin, 1 stdout, 2 stderr, 3 error (one final JSON
// metav1.Status), 4 resize ({"Width":80,"Height":24}), 255 close (the payload is the channel to close). Port-forward
// uses one request per port, with 0 in, 1 out and 3 error. Under Node.js, a gateway converts between frames and
// v5.channel.k8s.io WebSocket messages.
//
// Invariant: every hop reads with decodeFrames and awaits its writes to a FrameQueue, so back pressure reaches the
// source. A stalled body therefore delays its own end, and a disconnect must be signalled by cancelling or aborting.

import { ByteQueue } from '../async/byte-queue.ts';
import { chunksOf } from '../async/chunks.ts';
import { concat } from '../encoding/bytes.ts';
import { FrameSplitter } from '../encoding/frame-splitter.ts';

export const channelStreamType = 'application/vnd.drydock.channel-stream';

export const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

const channelOffset = 4;
const headerBytes = 5;
/** A larger payload costs less as a chunk of its own than as a copy. */
const maxCopiedBytes = 8192;

export interface Frame {
  channel: number;
  payload: Uint8Array;
}

export function encodeFrame(channel: number, payload: Uint8Array | string): Uint8Array<ArrayBuffer> {
  const bytes = typeof payload === 'string' ? new TextEncoder().encode(payload) : payload;
  return concat([headerOf(channel, bytes), bytes]);
}

function headerOf(channel: number, { length }: Uint8Array): Uint8Array {
  return Uint8Array.of(length >>> 24, length >>> 16, length >>> 8, length, channel);
}

/** The sending end of a channel stream. */
export class FrameQueue extends ByteQueue {
  /** Resolves when there is room for more. The caller must not reuse the payload's memory. */
  send(channel: number, payload: Uint8Array | string): Promise<void> {
    if (typeof payload === 'string' || payload.length <= maxCopiedBytes)
      return this.write(encodeFrame(channel, payload));
    void this.write(headerOf(channel, payload));
    return this.write(payload);
  }

  /** Signals the end of one channel. */
  closeChannel(channel: number): Promise<void> {
    return this.send(channels.close, Uint8Array.of(channel));
  }

  /** Sends all of `source`, which `signal` cancels. Resolves with false if the source fails. */
  async sendAll(channel: number, source: ReadableStream<Uint8Array>, signal?: AbortSignal): Promise<boolean> {
    try {
      for await (const chunk of chunksOf(source, signal)) await this.send(channel, chunk);
      return true;
    } catch {
      return false;
    }
  }
}

/** Splits a byte stream into frames, until `signal` cancels it. Throws on a truncated last frame. */
export async function* decodeFrames(body: ReadableStream<Uint8Array>, signal?: AbortSignal): AsyncGenerator<Frame> {
  const splitter = new FrameSplitter(headerBytes, (header) => header.getUint32(0));
  for await (const chunk of chunksOf(body, signal))
    for (const { header, payload } of splitter.push(chunk)) yield { channel: header.getUint8(channelOffset), payload };
  if (splitter.isInsideFrame) throw new TypeError('channel stream ended inside a frame');
}
