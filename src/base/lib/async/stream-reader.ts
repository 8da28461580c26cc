// Reads a byte stream in portions of the caller's choice.

import { concat } from '../encoding/bytes.ts';

export class StreamReader {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  #rest: Uint8Array = new Uint8Array();

  constructor(stream: ReadableStream<Uint8Array>) {
    this.#reader = stream.getReader();
  }

  /** Exactly `size` bytes in a new buffer; undefined if the stream ends first. */
  async take(size: number): Promise<Uint8Array<ArrayBuffer> | undefined> {
    const out = new Uint8Array(size);
    for (let at = 0; at < size;) {
      if (this.#rest.length === 0 && !(await this.#fill())) return undefined;
      const part = this.#rest.subarray(0, size - at);
      out.set(part, at);
      at += part.length;
      this.#rest = this.#rest.subarray(part.length);
    }
    return out;
  }

  /**
   * The bytes before the next `delimiter`, which is consumed, or before the end. Throws RangeError past `limit` bytes.
   */
  async takeUntil(delimiter: number, limit: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let size = 0;
    do {
      const end = this.#rest.indexOf(delimiter);
      const part = end < 0 ? this.#rest : this.#rest.subarray(0, end);
      parts.push(part);
      size += part.length;
      if (size > limit) throw new RangeError(`it is larger than ${limit} bytes`);
      this.#rest = this.#rest.subarray(part.length + 1);
      if (end >= 0) break;
    } while (await this.#fill());
    return concat(parts);
  }

  cancel(): void {
    this.#reader.cancel().catch(() => {});
  }

  async #fill(): Promise<boolean> {
    const { done, value } = await this.#reader.read();
    if (!done) this.#rest = value;
    return !done;
  }
}
