// A connection whose first bytes can be inspected before it is handed on, and which can be reset while it is in use.

import { concat } from '../../../base/lib/encoding/bytes.ts';
import type { Duplex } from '../../../base/lib/socket.ts';

export const needMore = Symbol('need more bytes');

/** It must decide within a bounded number of bytes. */
export type Inspector<T> = (bytes: Uint8Array) => T | undefined | typeof needMore;

export class Socket implements Duplex {
  readonly readable: ReadableStream<Uint8Array>;
  readonly writable: WritableStream<Uint8Array>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #reset = new AbortController();
  /** Aborts when this side resets the connection. */
  readonly signal = this.#reset.signal;
  #peeked: Uint8Array = new Uint8Array(0);

  constructor({ readable, writable }: Duplex) {
    this.#reader = readable.getReader();
    this.#writer = writable.getWriter();
    this.readable = new ReadableStream<Uint8Array>(
      {
        start: (controller) => void this.#reader.closed.catch((error) => controller.error(error)),
        pull: async (controller) => {
          const chunk = this.#peeked.length > 0 ? this.#peeked : await this.#read();
          this.#peeked = new Uint8Array(0);
          if (chunk) controller.enqueue(chunk);
          else controller.close();
        },
        cancel: (reason) => this.#reader.cancel(reason),
      },
      { highWaterMark: 0 },
    );
    this.writable = new WritableStream<Uint8Array>({
      // Unlike `abort`, the signal does not wait for a blocked write.
      start: (controller) => controller.signal?.addEventListener('abort', () => this.reset()),
      write: (chunk) => this.#writer.write(chunk),
      close: () => this.#writer.close(),
      abort: () => this.reset(),
    });
  }

  async #read(): Promise<Uint8Array | undefined> {
    const { value } = await this.#reader.read();
    this.signal.throwIfAborted();
    return value;
  }

  /** Consumes nothing. Undefined if the stream ends undecided; rejects if it ends without any data. */
  async inspect<T>(inspector: Inspector<T>): Promise<T | undefined> {
    for (;;) {
      const result = this.#peeked.length > 0 ? inspector(this.#peeked) : needMore;
      if (result !== needMore) return result;
      const chunk = await this.#read();
      if (chunk) this.#peeked = concat([this.#peeked, chunk]);
      else if (this.#peeked.length > 0) return undefined;
      else throw new Error('the client sent nothing');
    }
  }

  /** Ends both directions without a reset. */
  async close(): Promise<void> {
    await this.#writer.close().catch(() => {});
    await this.#reader.cancel().catch(() => {});
  }

  reset(): void {
    if (this.signal.aborted) return;
    this.#reset.abort(new Error('connection reset'));
    this.#writer.abort().catch(() => {});
    this.#reader.cancel().catch(() => {});
  }
}
