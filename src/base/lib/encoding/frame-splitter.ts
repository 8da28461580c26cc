// Splits a byte stream into frames whose fixed-size header states the length of their payload.
// Invariant: a payload that lies within one chunk is a view of it, and any other is copied once. So the caller must not
// reuse a chunk's memory.

import { concat } from './bytes.ts';

export interface SplitFrame {
  header: DataView;
  /** Never a Node Buffer, whose `slice` shares memory instead of copying. */
  payload: Uint8Array;
}

export class FrameSplitter {
  readonly #headerBytes: number;
  readonly #payloadBytes: (header: DataView) => number;
  /** The header of the frame whose payload is awaited. */
  #header: DataView | undefined;
  /** What earlier chunks held of the awaited header or payload. */
  #parts: Uint8Array[] = [];
  #missing: number;

  constructor(headerBytes: number, payloadBytes: (header: DataView) => number) {
    this.#headerBytes = headerBytes;
    this.#payloadBytes = payloadBytes;
    this.#missing = headerBytes;
  }

  get isInsideFrame(): boolean {
    return this.#header !== undefined || this.#parts.length > 0;
  }

  /** Returns the frames that this chunk completes. */
  push(chunk: Uint8Array): SplitFrame[] {
    const frames: SplitFrame[] = [];
    const view = (at: number, length: number) => new Uint8Array(chunk.buffer, chunk.byteOffset + at, length);
    let at = 0;
    while (chunk.length - at >= this.#missing) {
      const last = view(at, this.#missing);
      at += last.length;
      const bytes = this.#parts.length === 0 ? last : concat([...this.#parts.splice(0), last]);
      if (this.#header) {
        frames.push({ header: this.#header, payload: bytes });
        this.#header = undefined;
        this.#missing = this.#headerBytes;
      } else {
        this.#header = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
        this.#missing = this.#payloadBytes(this.#header);
      }
    }
    if (at < chunk.length) {
      this.#parts.push(view(at, chunk.length - at));
      this.#missing -= chunk.length - at;
    }
    return frames;
  }
}
