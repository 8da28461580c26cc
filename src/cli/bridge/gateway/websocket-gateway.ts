// WebSockets of Kubernetes clients (exec, attach, port-forward) in front of a handler that speaks channel streams
// (src/base/lib/http/channel-stream.ts).
//
// Protocols: v5.channel.k8s.io, v4.channel.k8s.io and channel.k8s.io (first byte of each message is the channel);
// SPDY/3.1+portforward.k8s.io (messages carry the bytes of a SPDY connection). base64.channel.k8s.io's text form is
// refused.

import type { IncomingMessage } from 'node:http';
import type { Duplex, DuplexOptions } from 'node:stream';
import { createWebSocketStream, type WebSocket, WebSocketServer } from 'ws';
import { corkForTurn } from '../../../base/lib/async/batched-writes.ts';
import { channels } from '../../../base/lib/http/channel-stream.ts';
import {
  authorizePortForward,
  type ClusterStream,
  errorPayload,
  failure,
  openClusterStream,
  refuse,
  streamKind,
  type Upgrade,
} from './cluster-stream.ts';
import { sendHeartbeatsWhileStalled } from './heartbeat.ts';
import { requestedPorts, serveChannelPorts, servePortForward } from './port-forward.ts';
import { portForwardProtocol } from './spdy-gateway.ts';
import { receiveChannels, sendOnChannel, serverOptions } from './websocket-channels.ts';

/** A WebSocket close code. */
const normalClosure = 1000;
const newest = 'v5.channel.k8s.io';
const channelProtocols = ['v4.channel.k8s.io', 'channel.k8s.io'];
const tunnel = `SPDY/3.1+${portForwardProtocol}`;

/** The negotiated protocol: '' if the client offered none, undefined if none is supported. */
function choose(target: string, offered: ReadonlySet<string>): string | undefined {
  if (offered.size === 0) return '';
  const supported =
    streamKind(target) === 'portforward' ? [tunnel, ...channelProtocols] : [newest, ...channelProtocols];
  return supported.find((name) => offered.has(name));
}

/** The tunnel's name is no valid token, so `ws` would refuse it. The protocol is therefore negotiated without `ws`. */
const negotiated = new WeakMap<IncomingMessage, string>();
const server = new WebSocketServer(serverOptions).on('headers', (headers, message) => {
  const protocol = negotiated.get(message);
  if (protocol) headers.push(`Sec-WebSocket-Protocol: ${protocol}`);
});

/** Handles a WebSocket upgrade. Errors are returned as a Status over HTTP, before the upgrade. */
export async function serveWebSocket(message: IncomingMessage, upgrade: Upgrade): Promise<void> {
  const { target, headers, socket } = upgrade;
  const offered = new Set(
    (headers.get('sec-websocket-protocol') ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter((name) => name !== ''),
  );
  const protocol = choose(target, offered);
  if (protocol === undefined)
    return refuse(
      socket,
      failure(400, 'BadRequest', `unable to upgrade: unsupported protocol ${[...offered].join(', ')}`),
    );
  if (streamKind(target) === 'portforward') return forwardPorts(message, upgrade, protocol);
  const disconnected = new AbortController();
  socket.once('close', () => disconnected.abort());
  const stream = await openClusterStream(upgrade, target, disconnected.signal);
  if (stream instanceof Response) return refuse(socket, stream);
  const webSocket = await accept(message, upgrade, protocol);
  receiveChannels(webSocket, (channel, payload) => stream.input.send(channel, payload));
  webSocket.on('close', () => disconnected.abort());
  await pump(stream, webSocket, protocol, socket);
  stream.input.close();
}

async function accept(message: IncomingMessage, upgrade: Upgrade, protocol: string): Promise<WebSocket> {
  const { socket, head } = upgrade;
  delete message.headers['sec-websocket-protocol'];
  negotiated.set(message, protocol);
  const webSocket = await new Promise<WebSocket>((resolve) => server.handleUpgrade(message, socket, head, resolve));
  webSocket.on('error', () => webSocket.terminate());
  // kubectl disconnects after a minute without a pong. RFC 6455, 5.5.3 allows unsolicited ones.
  sendHeartbeatsWhileStalled(upgrade, () => webSocket.pong());
  return webSocket;
}

async function forwardPorts(message: IncomingMessage, upgrade: Upgrade, protocol: string): Promise<void> {
  const { target, socket } = upgrade;
  const refusal = await authorizePortForward(upgrade);
  if (refusal) return refuse(socket, refusal);
  if (protocol === tunnel) {
    const webSocket = await accept(message, upgrade, protocol);
    // Without `writev`, each frame would wait for the previous one's system call.
    const writev: DuplexOptions['writev'] = (chunks, done) =>
      webSocket.send(Buffer.concat(chunks.map(({ chunk }) => chunk)), done);
    const spdy = createWebSocketStream(webSocket, { writev }).on('error', () => {});
    // By itself, the stream ends only after all its input has been read.
    socket.once('close', () => spdy.destroy());
    return servePortForward(upgrade, spdy);
  }
  const ports = requestedPorts(target);
  if (!ports) return refuse(socket, failure(400, 'BadRequest', 'query parameter "port" is required'));
  return serveChannelPorts(upgrade, await accept(message, upgrade, protocol), ports);
}

async function pump({ frames }: ClusterStream, webSocket: WebSocket, protocol: string, socket: Duplex): Promise<void> {
  try {
    for await (const { channel, payload } of frames) {
      if (channel === channels.close && protocol !== newest) continue;
      const content = channel === channels.error ? errorPayload(protocol, payload) : payload;
      corkForTurn(socket);
      await sendOnChannel(webSocket, channel, content);
    }
    webSocket.close(normalClosure);
  } catch {
    webSocket.terminate();
  }
}
