// WebSocket messages whose first byte is a channel, with back pressure in both directions. `ws` itself buffers without
// a limit.

import type { WebSocket } from 'ws';
import { maxBatchBytes } from '../../../base/lib/async/batched-writes.ts';

/**
 * A slow client may still be reading the last output long after the server's close frame, and would lose it if `ws`
 * dropped the connection after its default of 30 s. This is the kubelet's streamingConnectionIdleTimeout.
 */
export const serverOptions = { noServer: true, closeTimeout: 4 * 3_600_000 };

const maxPendingMessages = 8;

/** Resolves when more may be sent, or the connection has closed. */
export async function sendOnChannel(webSocket: WebSocket, channel: number, payload: Uint8Array): Promise<void> {
  const message = Buffer.concat([Uint8Array.of(channel), payload]);
  if (webSocket.bufferedAmount < maxBatchBytes) webSocket.send(message);
  else await new Promise((resolve) => webSocket.send(message, resolve));
}

/** Calls `forward` for each message in order, and stops reading while several of its promises are pending. */
export function receiveChannels(
  webSocket: WebSocket,
  forward: (channel: number, payload: Uint8Array) => Promise<void>,
): void {
  let pending = 0;
  const forwarded = () => {
    if (--pending === 0 && webSocket.isPaused) webSocket.resume();
  };
  webSocket.on('message', (message: Buffer) => {
    const [channel] = message;
    if (channel === undefined) return;
    if (++pending >= maxPendingMessages) webSocket.pause();
    void forward(channel, message.subarray(1)).then(forwarded);
  });
}
