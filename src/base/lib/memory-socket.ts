// An in-memory TCP connection: two byte streams with backpressure, half-close and reset.
// Invariant: bytes written before a close or reset are delivered first.

import { onAbort } from './async/on-abort.ts';
import type { Duplex } from './socket.ts';

const bufferBytes = 256 * 1024;

export interface Socket extends Duplex {
  /** Closes both directions, as the kernel does when a process exits. */
  close(): void;
  reset(): void;
  /** Resolves when both directions have ended. */
  closed: Promise<unknown>;
}

/** One direction of a connection. */
class Pipe {
  readonly readable: ReadableStream<Uint8Array>;
  readonly ended: Promise<void>;
  #controller!: ReadableStreamDefaultController<Uint8Array>;
  #onEnd!: () => void;
  #resumeWriter: (() => void) | undefined;
  #open = true;
  #error: Error | undefined;

  constructor() {
    this.ended = new Promise((resolve) => {
      this.#onEnd = resolve;
    });
    this.readable = new ReadableStream<Uint8Array>(
      {
        start: (controller) => {
          this.#controller = controller;
        },
        pull: () => {
          this.#resumeWriter?.();
          this.#failIfDrained();
        },
        cancel: () => this.#stop(),
      },
      { highWaterMark: bufferBytes, size: (chunk) => chunk.length },
    );
  }

  write(bytes: Uint8Array): Promise<void> | undefined {
    if (!this.#open) throw new Error('write: broken pipe');
    if (bytes.length > 0) this.#controller.enqueue(new Uint8Array(bytes));
    if ((this.#controller.desiredSize ?? 0) > 0) return undefined;
    return new Promise((resolve) => {
      this.#resumeWriter = resolve;
    });
  }

  end(error?: Error): void {
    if (!this.#open) return;
    this.#stop();
    this.#error = error;
    if (error) this.#failIfDrained();
    else this.#controller.close();
  }

  #failIfDrained(): void {
    if (this.#error && this.#controller.desiredSize === bufferBytes) this.#controller.error(this.#error);
  }

  #stop(): void {
    this.#open = false;
    this.#resumeWriter?.();
    this.#onEnd();
  }
}

export function socketPair(): [Socket, Socket] {
  const [up, down] = [new Pipe(), new Pipe()];
  const closed = Promise.all([up.ended, down.ended]);
  const end = (error?: Error) => {
    up.end(error);
    down.end(error);
  };
  const reset = () => end(new Error('read: connection reset by peer'));
  const socket = (incoming: Pipe, outgoing: Pipe): Socket => ({
    readable: incoming.readable,
    writable: new WritableStream({
      // Unlike `abort`, the signal does not wait for a blocked write.
      start: (controller) => controller.signal.addEventListener('abort', () => queueMicrotask(reset)),
      write: (bytes) => outgoing.write(bytes),
      close: () => outgoing.end(),
    }),
    close: () => end(),
    reset,
    closed,
  });
  return [socket(down, up), socket(up, down)];
}

/** Closes the socket when its owner's signal aborts. */
export function closeOnAbort(socket: Socket, signal: AbortSignal): Socket {
  void socket.closed.then(onAbort(signal, socket.close));
  return socket;
}
