// Parses HTTP/1.1 lines, headers and fixed-length or chunked bodies from a byte stream.
// Invariants: header and chunk sizes are bounded; bodies are never fully buffered.

import { byteString, concat } from '../encoding/bytes.ts';

const headerLimit = 64 * 1024;
const readAheadLimit = 64 * 1024;
const maxPartBytes = 64 * 1024;
const newline = 0x0a;
/** Captures a chunk's size in hexadecimal. Extensions may follow it. */
const chunkSizeLine = /^([0-9a-fA-F]{1,8})\s*(;.*)?$/;

export class HeaderOverflowError extends TypeError {}

/** Reads bytes in the portions that the parser needs. */
export class ByteReader {
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #what: string;
  #buffer: Uint8Array = new Uint8Array(0);
  #reading: Promise<boolean> | undefined;
  #onConsumed: (() => void) | undefined;

  /** `what` the stream carries, for errors. */
  constructor(stream: ReadableStream<Uint8Array>, what: 'request' | 'response') {
    this.#reader = stream.getReader();
    this.#what = what;
  }

  /** Concurrent callers share one read. */
  #more(): Promise<boolean> {
    this.#reading ??= this.#reader.read().then(({ done, value }) => {
      if (done) return false;
      this.#reading = undefined;
      this.#buffer = concat([this.#buffer, value]);
      return true;
    });
    return this.#reading;
  }

  get buffered(): number {
    return this.#buffer.length;
  }

  /** The next buffered byte. */
  peek(): number | undefined {
    return this.#buffer[0];
  }

  /** Consumes up to `limit` buffered bytes. */
  take(limit: number): Uint8Array<ArrayBuffer> {
    const part = this.#buffer.slice(0, limit);
    this.#buffer = this.#buffer.subarray(part.length);
    this.#onConsumed?.();
    return part;
  }

  /** Waits for a byte without consuming it. False at the end of the stream. */
  async hasMore(): Promise<boolean> {
    while (this.#buffer.length === 0) if (!(await this.#more())) return false;
    return true;
  }

  /**
   * Keeps a bounded buffer filled, to detect a disconnect while nobody reads. Settles when the stream ends or fails.
   */
  async readAhead(): Promise<void> {
    const fill = async () => {
      while (await this.#more())
        while (this.#buffer.length >= readAheadLimit)
          await new Promise<void>((resolve) => {
            this.#onConsumed = resolve;
          });
    };
    await Promise.all([fill(), this.#reader.closed]);
  }

  /** A line without its terminator. Throws when there is none within the limit. */
  async line(): Promise<string> {
    for (;;) {
      const end = this.#buffer.indexOf(newline);
      const length = end < 0 ? this.#buffer.length : end;
      if (length > headerLimit) throw new HeaderOverflowError(`malformed HTTP ${this.#what}`);
      if (end >= 0) return byteString(this.take(end + 1)).replace(/\r?\n$/, '');
      if (!(await this.#more())) throw new TypeError(`malformed HTTP ${this.#what}`);
    }
  }

  /** Up to `limit` bytes, as soon as there are any; undefined at the end. */
  async some(limit: number): Promise<Uint8Array<ArrayBuffer> | undefined> {
    return (await this.hasMore()) ? this.take(limit) : undefined;
  }

  cancel(): void {
    this.#reader.cancel().catch(() => {});
  }
}

/** Unlike String.trim, keeps the byte 0xA0, which can end a UTF-8 character. */
function trimBlanks(text: string): string {
  let end = text.length;
  while (text[end - 1] === ' ' || text[end - 1] === '\t') end--;
  return text.slice(0, end).replace(/^[ \t]+/, '');
}

/** Header or trailer fields. Names are not validated. */
export async function readFields(reader: ByteReader, limit = headerLimit): Promise<[string, string][]> {
  const fields: [string, string][] = [];
  for (let size = 0; ;) {
    const line = await reader.line();
    if (line === '') return fields;
    size += line.length;
    if (size > limit) throw new HeaderOverflowError('malformed HTTP header');
    const colon = line.indexOf(':');
    if (colon <= 0) throw new TypeError('malformed HTTP header');
    fields.push([line.slice(0, colon), trimBlanks(line.slice(colon + 1))]);
  }
}

/** `length` bytes; with Infinity, all until the end. */
export async function* readFixedBody(
  reader: ByteReader,
  length: number,
): AsyncGenerator<Uint8Array<ArrayBuffer>, void> {
  let left = length;
  while (left > 0) {
    const part = await reader.some(Math.min(left, maxPartBytes));
    if (!part) {
      if (Number.isFinite(left)) throw new TypeError('the message ended before its length');
      return;
    }
    left -= part.length;
    yield part;
  }
}

export async function* readChunkedBody(reader: ByteReader): AsyncGenerator<Uint8Array<ArrayBuffer>, void> {
  for (;;) {
    const size = chunkSizeLine.exec(await reader.line())?.[1];
    if (!size) throw new TypeError('malformed chunk');
    const length = Number.parseInt(size, 16);
    if (length === 0) {
      await readFields(reader);
      return;
    }
    yield* readFixedBody(reader, length);
    if ((await reader.line()) !== '') throw new TypeError('malformed chunk');
  }
}
