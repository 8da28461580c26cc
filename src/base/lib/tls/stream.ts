// Runs a TLS session over a connection. Backpressure, half-close and reset pass through.

import { onAbort } from '../async/on-abort.ts';
import { Session, type SessionInfo, type SessionOptions } from './session.ts';

export type Transport = ReadableWritablePair<Uint8Array, Uint8Array>;
export type TlsConnection = Transport & SessionInfo;

const ignore = () => {};

/** Resolves after the handshake, which `signal` aborts. A failure closes the transport. */
export async function startTls(
  transport: Transport,
  options: SessionOptions & { signal?: AbortSignal | undefined },
): Promise<TlsConnection> {
  const { signal } = options;
  const session = new Session(options);
  const reader = transport.readable.getReader();
  const writer = transport.writable.getWriter();
  const open = new Set(['readable', 'writable']);

  const flush = async () => {
    const output = session.takeOutput();
    if (output.length > 0) await writer.write(output);
  };
  const receive = async () => {
    // Not awaited, because the peer may be writing too. A broken transport also fails the read.
    flush().catch(ignore);
    session.feed((await reader.read()).value);
  };
  const finish = (side: 'readable' | 'writable') => {
    open.delete(side);
    if (open.size > 0) return;
    session.destroy();
    reader.cancel().catch(ignore);
  };
  /** Closes gracefully, so that a pending alert arrives. */
  const fail = () => {
    flush().catch(ignore);
    session.destroy();
    const cancel = () => reader.cancel().catch(ignore);
    writer.close().then(cancel, cancel);
  };
  const reset = (reason: unknown) => {
    session.destroy();
    writer.abort(reason).catch(ignore);
    reader.cancel(reason).catch(ignore);
  };

  const unsubscribe = signal && onAbort(signal, () => reset(signal.reason));
  try {
    session.start();
    while (!session.handshake()) await receive();
    flush().catch(ignore);
  } catch (error) {
    fail();
    throw signal?.aborted ? signal.reason : error;
  } finally {
    unsubscribe?.();
  }

  const readable = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        try {
          while (open.has('readable')) {
            const result = session.read();
            if (result instanceof Uint8Array) return controller.enqueue(result);
            if (result === 'needs-input') await receive();
            else {
              controller.close();
              finish('readable');
            }
          }
        } catch (error) {
          fail();
          throw error;
        }
      },
      cancel(reason) {
        reader.cancel(reason).catch(ignore);
        finish('readable');
      },
    },
    { highWaterMark: 0 },
  );
  const writable = new WritableStream<Uint8Array>({
    start(controller) {
      // `abort` below waits for a pending write, which a stalled peer never completes
      controller.signal?.addEventListener('abort', () => reset(controller.signal.reason));
    },
    async write(chunk) {
      try {
        session.write(chunk);
        await flush();
      } catch (error) {
        finish('writable');
        throw error;
      }
    },
    async close() {
      try {
        session.closeNotify();
        await Promise.all([flush(), writer.close()]);
      } finally {
        finish('writable');
      }
    },
    abort: reset,
  });
  return { ...session.info(), readable, writable };
}
