// Heartbeats between the local server and an agent. Without them, a connection to a machine that lost power or network
// would appear open for a long time.

import type { WebSocket } from 'ws';
import { type Clock, every } from '../../../../base/env/clock.ts';

/** A peer that sends nothing for this long is considered dead. */
const timeoutMs = 30_000;

/** Closes an open connection when the peer sends nothing, not even a pong. */
export function closeOnMissedHeartbeat(
  socket: Pick<WebSocket, 'on' | 'once' | 'ping' | 'terminate'>,
  clock: Clock,
): void {
  let isAlive = true;
  const markAlive = () => {
    isAlive = true;
  };
  socket.on('message', markAlive).on('pong', markAlive);
  const stop = every(clock, timeoutMs, () => {
    if (!isAlive) {
      socket.terminate();
      return;
    }
    isAlive = false;
    socket.ping();
  });
  socket.once('close', stop);
}
