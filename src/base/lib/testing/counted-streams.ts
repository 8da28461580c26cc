// Sources and sinks that count bytes, for tests of back pressure.

import { setTimeout as sleep } from 'node:timers/promises';

export const mebibyte = 2 ** 20;
const chunkBytes = 32 * 1024;

/** Produces `size` bytes, as they are read. */
export class CountedSource {
  pulled = 0;
  isCancelled = false;
  readonly readable: ReadableStream<Uint8Array>;

  constructor(size: number) {
    this.readable = new ReadableStream({
      pull: (controller) => {
        if (this.pulled >= size) return controller.close();
        this.pulled += chunkBytes;
        controller.enqueue(new Uint8Array(chunkBytes));
      },
      cancel: () => {
        this.isCancelled = true;
      },
    });
  }

  /** The count once it has stopped growing. A busy machine can make it too low, but never too high. */
  async pulledAtStall(): Promise<number> {
    for (let before = 0; before === 0 || before !== this.pulled; await sleep(50)) before = this.pulled;
    return this.pulled;
  }
}

/** Accepts nothing until `resume` is called. */
export class StalledSink {
  written = 0;
  readonly #resumed = Promise.withResolvers<void>();
  readonly #closed = Promise.withResolvers<void>();
  readonly resume = this.#resumed.resolve;
  readonly closed = this.#closed.promise;
  readonly writable = new WritableStream<Uint8Array>({
    write: async ({ length }) => {
      await this.#resumed.promise;
      this.written += length;
    },
    close: () => this.#closed.resolve(),
  });
}
