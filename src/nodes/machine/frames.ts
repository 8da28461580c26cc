// The frames exchanged with the guest agent over a virtio-console port. images/node/agent/agent.h documents their
// meaning.
// A frame is u32 length of the rest | u32 stream | u8 type | payload, little-endian.
// A list is a sequence of (u32 length | bytes) items.

import { trimBuffer } from '../../base/lib/encoding/bytes.ts';
import { FrameSplitter } from '../../base/lib/encoding/frame-splitter.ts';
import { packFrames } from '../network/frames.ts';

export const frameTypes = {
  open: 1,
  data: 2,
  dataErr: 3,
  end: 4,
  credit: 5,
  control: 6,
  close: 7,
  started: 8,
  result: 9,
  ack: 10,
} as const;

export interface AgentFrame {
  stream: number;
  type: number;
  payload: Uint8Array;
}

/** Bytes a side may send on a stream before the other grants more. */
export const streamWindow = 256 * 1024;

const lengthBytes = 4;
const streamOffset = 4;
const typeOffset = 8;
const headerBytes = 9;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** One frame as bytes. */
export function encodeAgentFrame(stream: number, type: number, payload: Uint8Array = new Uint8Array(0)): Uint8Array {
  const out = new Uint8Array(headerBytes + payload.length);
  const view = new DataView(out.buffer);
  view.setUint32(0, out.length - lengthBytes, true);
  view.setUint32(streamOffset, stream, true);
  out[typeOffset] = type;
  out.set(payload, headerBytes);
  return out;
}

/** Items as a list payload. */
export function encodeList(items: readonly (string | Uint8Array)[]): Uint8Array {
  return packFrames(items.map((item) => (typeof item === 'string' ? encoder.encode(item) : item)));
}

/** Decodes a list payload as text. Throws RangeError if it is truncated. */
export function decodeList(payload: Uint8Array): string[] {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.byteLength);
  const items: string[] = [];
  for (let at = 0; at < payload.length;) {
    const length = view.getUint32(at, true);
    if (at + lengthBytes + length > payload.length) throw new RangeError('list is cut short');
    items.push(decoder.decode(payload.subarray(at + lengthBytes, at + lengthBytes + length)));
    at += lengthBytes + length;
  }
  return items;
}

export function encodeUint32(value: number): Uint8Array {
  const out = new Uint8Array(4);
  new DataView(out.buffer).setUint32(0, value, true);
  return out;
}

export function decodeUint32(payload: Uint8Array): number {
  return new DataView(payload.buffer, payload.byteOffset, payload.byteLength).getUint32(0, true);
}

/** Splits an arbitrarily chunked byte stream into frames. */
export class FrameReader {
  private readonly splitter = new FrameSplitter(
    headerBytes,
    (header) => header.getUint32(0, true) + lengthBytes - headerBytes,
  );
  private readonly onFrame: (frame: AgentFrame) => void;

  constructor(onFrame: (frame: AgentFrame) => void) {
    this.onFrame = onFrame;
  }

  /** Appends received bytes, which the caller must not reuse. Each payload has a buffer of its own. */
  push(bytes: Uint8Array): void {
    for (const { header, payload } of this.splitter.push(bytes))
      this.onFrame({
        stream: header.getUint32(streamOffset, true),
        type: header.getUint8(typeOffset),
        payload: trimBuffer(payload),
      });
  }
}
