// Read-only WebSockets: watches, with one event per message, and logs (apiserver/pkg/endpoints/handlers/watch.go
// HandleWS, pkg/util/wsstream/stream.go Reader).
//
// Invariants: errors and non-streaming responses use plain HTTP; a disconnect aborts the request; input is ignored.

import type { IncomingMessage } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import { linesOf } from '../../../base/lib/async/lines.ts';
import { failure, refuse, type Upgrade } from './cluster-stream.ts';
import { serverOptions } from './websocket-channels.ts';

/** A WebSocket close code. */
const normalClosure = 1000;
const base64 = 'base64.binary.k8s.io';
const readerProtocols = ['binary.k8s.io', base64];

const server = new WebSocketServer({
  ...serverOptions,
  handleProtocols: (offered) => readerProtocols.find((name) => offered.has(name)) ?? false,
});

/** Handles the upgrade to a read-only WebSocket. */
export async function serveReader(message: IncomingMessage, upgrade: Upgrade): Promise<void> {
  const { target, headers, socket, head, handler } = upgrade;
  const url = new URL(target, 'http://kube-apiserver:6443');
  for (const name of [...headers.keys()])
    if (name === 'upgrade' || name.startsWith('sec-websocket-')) headers.delete(name);
  // Events are split at line breaks, so the body must not be compressed.
  headers.delete('accept-encoding');
  const gone = new AbortController();
  socket.once('close', () => gone.abort());
  const response = await handler(new Request(url, { method: 'GET', headers, signal: gone.signal })).catch(() =>
    failure(502, 'InternalError', 'the API server is not responding'),
  );
  const { body } = response;
  const isLog = /\/pods\/[^/]+\/log$/.test(url.pathname);
  const isWatch = ['1', 'true'].includes(url.searchParams.get('watch') ?? '') || url.pathname.includes('/watch/');
  if (!response.ok || !body || !(isLog || isWatch)) return refuse(socket, response);
  const webSocket = await new Promise<WebSocket>((resolve) => server.handleUpgrade(message, socket, head, resolve));
  webSocket.on('error', () => webSocket.terminate());
  try {
    if (isWatch) for await (const line of linesOf(body)) await send(webSocket, line);
    else {
      const wrap = (chunk: Uint8Array) =>
        webSocket.protocol === base64 ? Buffer.from(chunk).toString('base64') : chunk;
      // upstream begins with an empty message
      await send(webSocket, wrap(new Uint8Array()));
      for await (const chunk of body) await send(webSocket, wrap(chunk));
    }
    webSocket.close(normalClosure);
  } catch {
    webSocket.terminate();
  }
}

/** Resolves when the message is sent or the client has disconnected. */
const send = (webSocket: WebSocket, content: string | Uint8Array): Promise<void> =>
  new Promise((resolve) => webSocket.send(content, () => resolve()));
