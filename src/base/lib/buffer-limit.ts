// Bounds the data that a command holds in memory. Lines count too, because processing them costs more than their bytes.

import { concat } from './encoding/bytes.ts';

const maxBytes = 64 * 2 ** 20;
const maxLines = 1_000_000;
const newline = 0x0a;

export const tooLarge = (subject: string): string =>
  `${subject} exceeds the limit of ${maxBytes / 2 ** 20} MiB or ${maxLines} lines`;

export class BufferLimit {
  #bytes = 0;
  #lines = 0;

  get exceeded(): boolean {
    return this.#bytes > maxBytes || this.#lines > maxLines;
  }

  /** Counts a chunk, or a string as one line. Returns whether it fits. */
  add(data: Uint8Array | string): boolean {
    this.#bytes += data.length;
    if (typeof data === 'string') {
      this.#lines++;
    } else {
      let at = data.indexOf(newline);
      while (at >= 0 && !this.exceeded) {
        this.#lines++;
        at = data.indexOf(newline, at + 1);
      }
    }
    return !this.exceeded;
  }

  /** Like `add`, but returns the data or throws. */
  check<Data extends Uint8Array | string>(data: Data): Data {
    if (!this.add(data)) throw new Error(tooLarge('input'));
    return data;
  }
}

/** Reads a stream to its end. Rejects, and cancels it, at the limit. */
export async function readLimited(stream: ReadableStream<Uint8Array> | undefined): Promise<Uint8Array> {
  const limit = new BufferLimit();
  const parts: Uint8Array[] = [];
  await stream?.pipeTo(new WritableStream({ write: (chunk) => void parts.push(limit.check(chunk)) }));
  return concat(parts);
}
