// One HTTP/1.1 connection, on either side: body framing, backpressure and teardown.

import { abortable } from '../async/abortable.ts';
import type { Clock } from '../async/clock.ts';
import { onAbort } from '../async/on-abort.ts';
import { concat, toBytes } from '../encoding/bytes.ts';
import { messageOf } from '../errors.ts';
import type { Duplex } from '../socket.ts';
import { forEachChunk, isStream } from './body.ts';
import type { Framing } from './head.ts';
import { type Body, HttpError } from './message.ts';
import { ByteReader, readChunkedBody, readFixedBody } from './reader.ts';

/** Each write into an emulated node costs milliseconds, so a head waits this long for the end of a small body. */
const headDelay = 5;
const smallBodyBytes = 4096;
const writeTimeout = 300_000;
const lingerTimeout = 1000;
const crlf = toBytes('\r\n');

export class WriteError extends Error {}

export function resetDuplex({ readable, writable }: Duplex): void {
  writable.abort().catch(() => {});
  readable.cancel().catch(() => {});
}

interface ConnectionOptions {
  /** Without one, writes have no timeout and `close` does not linger. */
  clock?: Clock;
  /** Accepts the sloppy responses of servers such as `nc -l`. Only safe on a connection that is not reused. */
  lenient?: boolean;
}

export class HttpConnection {
  readonly lenient: boolean;
  readonly transport: Duplex;
  readonly reader: ByteReader;
  /** Counted by the client. */
  requests = 0;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #clock: Clock | undefined;
  readonly #bodyErrorStatus: number;
  readonly #closed = new AbortController();
  readonly #peerClosed = new AbortController();
  /** Aborts when this side closes or resets the connection. */
  readonly closed = this.#closed.signal;
  /** Aborts when no more bytes will arrive. Some may still be buffered. */
  readonly peerClosed = this.#peerClosed.signal;

  constructor(duplex: Duplex, receives: 'request' | 'response', { clock, lenient = false }: ConnectionOptions) {
    this.lenient = lenient;
    this.transport = duplex;
    this.reader = new ByteReader(duplex.readable, receives);
    this.#writer = duplex.writable.getWriter();
    this.#clock = clock;
    this.#bodyErrorStatus = receives === 'request' ? 400 : 502;
    const ended = () => this.#peerClosed.abort();
    this.reader.readAhead().then(ended, ended);
  }

  async write(bytes: Uint8Array): Promise<void> {
    const cancel = this.#clock?.after(writeTimeout, () => this.reset(new Error('write timed out')));
    try {
      this.closed.throwIfAborted();
      await abortable(this.#writer.write(bytes), this.closed);
    } catch (error) {
      throw new WriteError(messageOf(error));
    } finally {
      cancel?.();
    }
  }

  async send(head: Uint8Array, body: Body | undefined, framing?: Framing, signal = this.closed): Promise<void> {
    if (!isStream(body)) return this.write(body ? concat([head, toBytes(body)]) : head);
    const pending = [head];
    const flush = async (...parts: Uint8Array[]) => {
      const bytes = concat([...pending.splice(0), ...parts]);
      if (bytes.length > 0) await this.write(bytes);
    };
    const length = typeof framing === 'number' ? framing : Number.POSITIVE_INFINITY;
    let size = 0;
    const sendChunk = async (chunk: Uint8Array) => {
      size += chunk.length;
      if (size > length) throw new Error('the body is longer than its Content-Length');
      pending.push(...(framing === 'chunked' ? [toBytes(chunk.length.toString(16)), crlf, chunk, crlf] : [chunk]));
      const waitsWithHead = framing === 'chunked' && pending[0] === head && size <= smallBodyBytes;
      if (!waitsWithHead) await flush();
    };
    const tryFlush = () => flush().catch(() => {});
    const cancel = this.#clock?.after(headDelay, tryFlush);
    try {
      await forEachChunk(body, sendChunk, signal);
    } catch (error) {
      // The peer still gets the part of the body that arrived.
      if (pending.length > 1) await tryFlush();
      throw error;
    } finally {
      cancel?.();
    }
    if (size < length && Number.isFinite(length)) throw new Error('the body is shorter than its Content-Length');
    await flush(toBytes(framing === 'chunked' ? '0\r\n\r\n' : ''));
  }

  /** Returns bytes if the whole body has arrived. `onEnd` reports whether the body was read to its end. */
  receive(framing: Framing, onEnd: (complete: boolean) => void): Body | undefined {
    if (framing === 'chunked' || framing > this.reader.buffered) return this.stream(framing, onEnd);
    const body = framing > 0 ? this.reader.take(framing) : undefined;
    onEnd(true);
    return body;
  }

  stream(framing: Framing, onEnd?: (complete: boolean) => void): ReadableStream<Uint8Array> {
    const chunks = framing === 'chunked' ? readChunkedBody(this.reader) : readFixedBody(this.reader, framing);
    let received = 0;
    let ended = false;
    let unsubscribe: (() => void) | undefined;
    const end = (complete: boolean) => {
      if (ended) return;
      ended = true;
      unsubscribe?.();
      onEnd?.(complete);
    };
    return new ReadableStream(
      {
        start: (controller) => {
          unsubscribe = onAbort(this.closed, () => {
            controller.error(this.closed.reason);
            end(false);
          });
        },
        pull: async (controller) => {
          try {
            const { done, value } = await chunks.next();
            if (ended) return;
            if (!done) {
              received += value.length;
              controller.enqueue(value);
            }
            if (done || received === framing) {
              controller.close();
              end(true);
            }
          } catch (error) {
            if (ended) return;
            // A server that does not read the request ends its response with a reset.
            if (this.lenient && framing === Number.POSITIVE_INFINITY) controller.close();
            else controller.error(new HttpError(this.#bodyErrorStatus, messageOf(error)));
            end(false);
          }
        },
        cancel: () => end(false),
      },
      { highWaterMark: 0 },
    );
  }

  /** The connection after a 101 response. It closes when the peer does. */
  tunnel(): Duplex {
    return {
      readable: this.stream(Number.POSITIVE_INFINITY, (complete) => {
        if (complete) void this.close();
        else this.reset();
      }),
      writable: new WritableStream({
        write: (chunk) => this.write(chunk),
        close: () => this.#writer.close(),
        abort: () => this.reset(),
      }),
    };
  }

  /** Discards input until the peer closes too: closing with unread input would reset, and could lose the response. */
  async close(): Promise<void> {
    if (this.closed.aborted) return;
    this.#closed.abort(new Error('connection closed'));
    this.#writer.close().catch(() => {});
    if (!this.#clock) return this.reader.cancel();
    const cancel = this.#clock.after(lingerTimeout, () => this.reader.cancel());
    for (;;) {
      const discarded = await this.reader.some(Number.POSITIVE_INFINITY).catch(() => undefined);
      if (!discarded) break;
    }
    cancel();
  }

  reset(reason: unknown = new Error('connection reset')): void {
    if (this.closed.aborted) return;
    this.#closed.abort(reason);
    this.#writer.abort(reason).catch(() => {});
    this.reader.cancel();
    this.#peerClosed.abort();
  }
}
