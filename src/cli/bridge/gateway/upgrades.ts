// Dispatches HTTP upgrades to WebSocket and SPDY.
//
// Invariant: Node stops tracking upgraded connections, so they are tracked here and closed with the server.

import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import type { Duplex } from 'node:stream';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { failure, refuse, streamKind, type Upgrade } from './cluster-stream.ts';

interface UpgradeOptions {
  handler: Handler;
  clock: Clock;
  /** The request headers to pass to the handler. */
  headersOf(message: IncomingMessage): Headers;
}

/** Handles the upgrades of `server`. Returns a function that drops the open connections. */
export function serveUpgrades(server: Server, { handler, clock, headersOf }: UpgradeOptions): () => void {
  const open = new Set<Duplex>();
  server.on('upgrade', (message, socket, head) => {
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    socket.on('error', () => socket.destroy());
    const upgrade = { target: message.url ?? '/', headers: headersOf(message), socket, head, handler, clock };
    serve(message, upgrade).catch(() => socket.destroy());
  });
  return () => {
    for (const socket of open) socket.destroy();
  };
}

/** The protocols are loaded on first use, which shortens a cluster's start. */
async function serve(message: IncomingMessage, upgrade: Upgrade): Promise<void> {
  const wanted = String(message.headers.upgrade).toLowerCase();
  if (wanted === 'websocket') {
    if (streamKind(upgrade.target)) return (await import('./websocket-gateway.ts')).serveWebSocket(message, upgrade);
    if (message.method === 'GET') return (await import('./websocket-reader.ts')).serveReader(message, upgrade);
  }
  if (streamKind(upgrade.target) && wanted === 'spdy/3.1')
    return (await import('./spdy-gateway.ts')).serveSpdy(upgrade);
  return refuse(
    upgrade.socket,
    failure(400, 'BadRequest', `unable to upgrade: unsupported protocol ${JSON.stringify(wanted)}`),
  );
}
