// Joins the writes of one turn of Node's event loop into one system call. Each call wakes the peer, which costs more
// than copying the 16 or 32 KiB in which TLS, Docker and kubectl deliver a stream.

import type { Writable } from 'node:stream';
import { drained } from './drained.ts';

/** How much a sender queues on a socket before it waits. */
export const maxBatchBytes = 512 * 1024;

/** Holds the socket's writes back until the end of this turn. */
export function corkForTurn(socket: Writable): Writable {
  if (socket.writableCorked === 0) {
    socket.cork();
    setImmediate(() => socket.uncork());
  }
  return socket;
}

/** Resolves when more may be written. Bytes after the socket's end are dropped. */
export async function writeBatched(socket: Writable, bytes: Uint8Array): Promise<void> {
  if (!socket.writable) return;
  corkForTurn(socket).write(bytes);
  if (socket.writableLength >= maxBatchBytes) await drained(socket);
}
