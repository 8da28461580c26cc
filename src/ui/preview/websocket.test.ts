import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { Duplex } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import type { SocketMessage } from './messages.ts';
import { type Connection, openWebSocket } from './websocket.ts';

/** Connects our client to a `ws` server. */
async function meet(serve: (socket: WebSocket) => void, path = '/chat?room=1') {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, path: '/chat' });
  server.on('connection', serve);
  await once(server, 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => {
    socket.destroy();
    server.close();
  });
  const { readable, writable } = Duplex.toWeb(socket);
  const connection = { stdin: writable, stdout: readable, close: () => socket.end() } as unknown as Connection;
  const received: SocketMessage[] = [];
  const headers = { 'sec-websocket-protocol': 'chat, other' };
  const send = openWebSocket(connection, new URL(path, 'ws://shop.test'), headers, (message) => received.push(message));
  const after = async (count: number) => {
    await expect.poll(() => received.length).toBeGreaterThanOrEqual(count);
    return received.slice(1);
  };
  await after(1);
  return { say: send, heard: received, after };
}

test('round-trips text and binary messages of every size, and closes cleanly', async () => {
  const { say, heard, after } = await meet((socket) =>
    socket.on('message', (data, binary) => socket.send(data, { binary })),
  );
  expect(heard).toEqual([{ type: 'open', protocol: 'chat' }]);
  const messages = [
    '',
    'größe 🌊',
    ...[125, 126, 65_535, 65_536].map((size) => new Uint8Array(size).fill(size % 251)),
  ].map((data): SocketMessage => ({ type: 'message', data }));
  for (const message of messages) say(message);
  say({ type: 'close', code: 4000, reason: 'enough' });
  expect(await after(8)).toEqual([...messages, { type: 'close', code: 4000, reason: 'enough' }]);
});

test('reassembles a fragmented message and answers an interleaved ping', async () => {
  const { after } = await meet((socket) => {
    socket.send(Buffer.from('ö').subarray(0, 1), { fin: false, binary: false });
    socket.ping('there?');
    socket.send(Buffer.from('ö').subarray(1), { fin: true, binary: false });
    socket.on('pong', (data) => socket.close(1000, `${data}`));
  });
  expect(await after(3)).toEqual([
    { type: 'message', data: 'ö' },
    { type: 'close', code: 1000, reason: 'there?' },
  ]);
});

test.each([
  ['refuses', () => {}, '/elsewhere', 'the server responded with 400 Bad Request'],
  ['is gone', (socket: WebSocket) => socket.terminate(), undefined, 'the connection was closed'],
  [
    'sends too much',
    (socket: WebSocket) => socket.send(Buffer.alloc(17 * 2 ** 20)),
    undefined,
    'a message exceeds 16 MiB',
  ],
])('a server that %s ends it with 1006', async (_, serve, path, reason) => {
  const { heard } = await meet(serve, path);
  await expect.poll(() => heard.at(-1)).toEqual({ type: 'close', code: 1006, reason });
});
