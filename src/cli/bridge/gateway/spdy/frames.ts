// SPDY/3.1 framing: an 8-byte header and up to 2^24 - 1 bytes of payload (SPDY protocol draft 3.1, 2.2).
//
// Invariant: each frame is emitted once, complete and in order, however the input is chunked.

import { FrameSplitter } from '../../../../base/lib/encoding/frame-splitter.ts';
import { uint32 } from './headers.ts';

const version = 3;
const headerBytes = 8;
/** The first 16 bits of a control frame are this bit and the version. */
const controlBit = 0x8000;
const versionMask = 0x7fff;
const maxPayloadBytes = 0xffffff;

export const types = {
  synStream: 1,
  synReply: 2,
  rstStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  headers: 8,
} as const;

/** Marks the sender's last frame on a stream. */
export const fin = 1;

/** RST_STREAM status codes. */
export const resets = { protocolError: 1, invalidStream: 2, refusedStream: 3, cancel: 5 } as const;

export interface ControlFrame {
  control: true;
  type: number;
  flags: number;
  payload: Uint8Array;
}

export interface DataFrame {
  control: false;
  id: number;
  flags: number;
  payload: Uint8Array;
}

/** `first` is the first 32-bit word. The second holds 8 bits of flags and 24 bits of length. */
function header(first: number, flags: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(headerBytes);
  bytes.writeUInt32BE(first);
  bytes.writeUInt32BE(flags * 2 ** 24 + length, 4);
  return bytes;
}

/** Builds a control frame from byte arrays and 32-bit integers. */
export function controlFrame(type: number, flags: number, ...parts: (number | Uint8Array)[]): Uint8Array {
  const payload = Buffer.concat(parts.map((part) => (typeof part === 'number' ? uint32(part) : part)));
  return Buffer.concat([header((controlBit + version) * 2 ** 16 + type, flags, payload.length), payload]);
}

/** Frames a payload without copying it: a header before each part of at most the maximum size, or one if it is empty. */
export function dataFrames(id: number, payload: Uint8Array, flags = 0): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < payload.length || at === 0; at += maxPayloadBytes) {
    const part = payload.subarray(at, at + maxPayloadBytes);
    const isLast = at + part.length === payload.length;
    pieces.push(header(id, isLast ? flags : 0, part.length), part);
  }
  return pieces;
}

/** Splits a byte stream into frames. */
export class FrameReader {
  readonly #splitter = new FrameSplitter(headerBytes, (header) => header.getUint32(4) & maxPayloadBytes);

  /** Returns the frames that this chunk completes. Throws a TypeError for a control frame of another SPDY version. */
  *push(chunk: Uint8Array): Generator<ControlFrame | DataFrame> {
    for (const { header, payload } of this.#splitter.push(chunk)) {
      const first = header.getUint32(0);
      const flags = header.getUint8(4);
      const isControl = first >>> 31 === 1;
      if (!isControl) yield { control: false, id: first, flags, payload };
      else {
        if (((first >>> 16) & versionMask) !== version) throw new TypeError('not version 3 of SPDY');
        yield { control: true, type: first & 0xffff, flags, payload };
      }
    }
  }
}
