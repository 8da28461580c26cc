// Reads and observes message bodies.

import { onAbort } from '../async/on-abort.ts';
import { concat, toBytes } from '../encoding/bytes.ts';
import { messageOf } from '../errors.ts';
import { type Body, HttpError, type HttpResponse } from './message.ts';

type Message = Pick<HttpResponse, 'body' | 'tunnel'>;
type ByteStream = ReadableStream<Uint8Array>;

export const isStream = (body: Body | undefined): body is ByteStream => body instanceof ReadableStream;

/** Consumes a stream with backpressure. The stream is cancelled if `take` fails or `signal` aborts. */
export async function forEachChunk(
  stream: ByteStream,
  take: (chunk: Uint8Array) => Promise<void> | void,
  signal?: AbortSignal,
): Promise<void> {
  const reader = stream.getReader();
  const cancel = () => void reader.cancel(signal?.reason).catch(() => {});
  const unsubscribe = signal && onAbort(signal, cancel);
  try {
    for (;;) {
      const { done, value } = await reader.read();
      signal?.throwIfAborted();
      if (done) return;
      if (value.length > 0) await take(value);
    }
  } finally {
    unsubscribe?.();
    cancel();
  }
}

const defaultMaxBodyBytes = 4 * 2 ** 20;

/** Rejects with a 413 error beyond `limit` bytes. */
export async function readBytes({ body = '' }: Message, limit = defaultMaxBodyBytes): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  const take = (chunk: Uint8Array) => {
    size += chunk.length;
    if (size > limit) throw new HttpError(413, `the body is larger than ${limit} bytes`);
    chunks.push(chunk);
  };
  if (isStream(body)) await forEachChunk(body, take);
  else take(toBytes(body));
  return concat(chunks);
}

export const readText = async (message: Message, limit?: number): Promise<string> =>
  new TextDecoder().decode(await readBytes(message, limit));

export async function readJson<T>(message: Message, limit?: number): Promise<T> {
  const text = await readText(message, limit);
  try {
    return JSON.parse(text) as T;
  } catch (error) {
    throw new HttpError(400, `the body is not JSON: ${messageOf(error)}`);
  }
}

/** Releases a message whose body will not be read. */
export function discard({ body, tunnel }: Message): void {
  if (isStream(body)) body.cancel().catch(() => {});
  tunnel?.readable.cancel().catch(() => {});
}

export type BodyOutcome = 'complete' | 'cancelled' | 'failed';

interface BodyObserver {
  onChunk?: ((chunk: Uint8Array) => void) | undefined;
  /** Called once. */
  onEnd?: (outcome: BodyOutcome) => void;
}

/** Returns a stream to use in place of `stream`. It buffers nothing. */
export function observeStream(stream: ByteStream, { onChunk, onEnd }: BodyObserver): ByteStream {
  const reader = stream.getReader();
  let ended = false;
  const end = (outcome: BodyOutcome) => {
    if (ended) return;
    ended = true;
    onEnd?.(outcome);
  };
  let sourceClosed = false;
  reader.closed.then(
    () => {
      sourceClosed = true;
    },
    () => end('failed'),
  );
  return new ReadableStream(
    {
      async pull(controller) {
        const { done, value } = await reader.read();
        if (!done) {
          onChunk?.(value);
          controller.enqueue(value);
        }
        // Ending with the last chunk matters: a client that has all the bytes may disconnect before the next read.
        if (done || sourceClosed) {
          end('complete');
          controller.close();
        }
      },
      cancel(reason) {
        end('cancelled');
        return reader.cancel(reason);
      },
    },
    { highWaterMark: 0 },
  );
}

/** Returns a response to use in place of `response`, and calls `onEnd` once when its body or tunnel has ended. */
export function onResponseEnd(
  response: HttpResponse,
  onEnd: (outcome: BodyOutcome) => void,
  onChunk?: (chunk: Uint8Array) => void,
): HttpResponse {
  const { body, tunnel } = response;
  const observer = { onEnd, onChunk };
  if (tunnel) return { ...response, tunnel: { ...tunnel, readable: observeStream(tunnel.readable, observer) } };
  if (isStream(body)) return { ...response, body: observeStream(body, observer) };
  if (body) onChunk?.(toBytes(body));
  onEnd('complete');
  return response;
}

/** Returns the bytes of a stream that ends within `limit`, or else an equivalent stream. */
export async function bufferBody(stream: ByteStream, limit: number): Promise<Body> {
  const reader = stream.getReader();
  const chunks: Uint8Array[] = [];
  for (let size = 0; size <= limit;) {
    const { done, value } = await reader.read();
    if (done) return concat(chunks);
    chunks.push(value);
    size += value.length;
  }
  return new ReadableStream({
    start: (controller) => controller.enqueue(concat(chunks.splice(0))),
    async pull(controller) {
      const { done, value } = await reader.read();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
}
