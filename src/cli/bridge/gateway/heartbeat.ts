// Detects the disconnect of a client whose input is not being read.
//
// Under back pressure, the end of the connection and the client's pings are queued behind its unread input. A write
// still fails once the client has gone, and tells a live client that the server is there.

import { every } from '../../../base/env/clock.ts';
import type { Upgrade } from './cluster-stream.ts';

const periodMs = 1000;

/** Until the connection closes. `send` writes something that the client does not reply to, as its writes are blocked. */
export function sendHeartbeatsWhileStalled({ socket, clock }: Upgrade, send: () => void): void {
  if (socket.destroyed) return;
  const cancel = every(clock, periodMs, () => {
    if (socket.readableLength > 0 && socket.writableLength === 0) send();
  });
  socket.once('close', cancel);
}
