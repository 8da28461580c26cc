// Framing for exec, attach and port-forward over fetch. The POST body and the response body are both streams of type
// `channelStreamType` that carry frames:
//
//   uint32 payload length (big endian) | uint8 channel | payload
//
// Channels follow Kubernetes' remote command protocol v5: 0 stdin, 1 stdout, 2 stderr, 3 error (one final JSON
// metav1.Status), 4 resize ({"Width":80,"Height":24}), 255 close (the payload is the channel to close). Port-forward
// uses one request per port, with 0 in, 1 out and 3 error. Under Node.js, a gateway converts between frames and
// v5.channel.k8s.io WebSocket messages.

import { chunksOf } from '../async/chunks.ts';
import { concat } from '../encoding/bytes.ts';

export const channelStreamType = 'application/vnd.drydock.channel-stream';

export const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

const channelOffset = 4;
const headerBytes = 5;

export interface Frame {
  channel: number;
  payload: Uint8Array;
}

export function encodeFrame(channel: number, payload: Uint8Array | string): Uint8Array<ArrayBuffer> {
  const bytes = typeof payload === 'string' ? new TextEncoder().encode(payload) : payload;
  const out = new Uint8Array(headerBytes + bytes.length);
  new DataView(out.buffer).setUint32(0, bytes.length);
  out[channelOffset] = channel;
  out.set(bytes, headerBytes);
  return out;
}

/** Splits a byte stream into frames, regardless of its chunking. Throws on a truncated last frame. */
export async function* decodeFrames(body: ReadableStream<Uint8Array>): AsyncGenerator<Frame> {
  let buffer = new Uint8Array(0);
  for await (const chunk of chunksOf(body)) {
    buffer = concat([buffer, chunk]);
    while (buffer.length >= headerBytes) {
      const length = new DataView(buffer.buffer, buffer.byteOffset).getUint32(0);
      if (buffer.length < headerBytes + length) break;
      yield { channel: buffer[channelOffset] as number, payload: buffer.slice(headerBytes, headerBytes + length) };
      buffer = buffer.subarray(headerBytes + length);
    }
  }
  if (buffer.length > 0) throw new TypeError('channel stream ended inside a frame');
}
