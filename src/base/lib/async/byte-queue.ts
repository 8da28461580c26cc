// A byte queue with backpressure.
// Invariant: it never throws. Bytes written after cancellation or close are dropped, where Node's TransformStream fails
// an assertion.

const maxQueuedBytes = 1 << 20;

export class ByteQueue {
  readonly readable: ReadableStream<Uint8Array>;
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  #waiting: (() => void)[] = [];

  /** `onCancel` is called if the reader cancels the stream. */
  constructor(onCancel?: () => void) {
    this.readable = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => this.#wake(),
        cancel: () => {
          this.#finish();
          onCancel?.();
        },
      },
      new ByteLengthQueuingStrategy({ highWaterMark: maxQueuedBytes }),
    );
  }

  get isFull(): boolean {
    return (this.#controller?.desiredSize ?? 1) <= 0;
  }

  /** Resolves when there is room for more. */
  async write(bytes: Uint8Array): Promise<void> {
    this.#controller?.enqueue(bytes);
    if (this.isFull) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  /** Ends the stream after the queued bytes. */
  close(): void {
    const controller = this.#controller;
    this.#finish();
    controller?.close();
  }

  /** Fails the stream immediately. */
  fail(reason: unknown): void {
    const controller = this.#controller;
    this.#finish();
    controller?.error(reason);
  }

  #finish(): void {
    this.#controller = undefined;
    this.#wake();
  }

  #wake(): void {
    for (const resume of this.#waiting.splice(0)) resume();
  }
}
