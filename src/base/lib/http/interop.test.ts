// The wire format, on loopback: Node's client calls Node's server through a proxy made of our server and client.

import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Clock } from '../../env/clock.ts';
import { ByteQueue } from '../async/byte-queue.ts';
import type { Duplex } from '../socket.ts';
import { HttpClient } from './client.ts';
import { HttpServer } from './server.ts';

const ip = '127.0.0.1';
const clock: Clock = {
  now: Date.now,
  after(delay, callback) {
    const timer = setTimeout(callback, delay).unref();
    return () => clearTimeout(timer);
  },
};

/** Node's Duplex.toWeb does not report a half-close. */
function toWeb(socket: net.Socket): Duplex {
  const queue = new ByteQueue();
  socket.on('data', (chunk: Buffer) => queue.write(chunk));
  socket.on('end', () => queue.close()).on('error', (error) => queue.fail(error));
  const writable = new WritableStream<Uint8Array>({
    write: (chunk) => void socket.write(chunk),
    close: () => void socket.end(),
    abort: () => void socket.destroy(),
  });
  return { readable: queue.readable, writable };
}

const addressOf = (server: net.Server) => ({ ip, port: (server.address() as net.AddressInfo).port });

let handle: http.RequestListener;
const backend = http.createServer({ keepAliveTimeout: 0 }, (request, response) => handle(request, response));
const client = new HttpClient({
  clock,
  dial: async (host, port) => toWeb(net.connect({ host, port, allowHalfOpen: true })),
});
const server = new HttpServer(clock, (request) => client.request(addressOf(backend), request));
const proxy: net.Server = net.createServer({ allowHalfOpen: true }, (socket) =>
  server.serve(toWeb(socket), { source: { ip, port: socket.remotePort! }, destination: addressOf(proxy) }),
);
const agent = new http.Agent({ keepAlive: true });
const open = (options: http.RequestOptions = {}) =>
  http.request({ host: ip, port: addressOf(proxy).port, agent, ...options });
const responseTo = async (request: http.ClientRequest): Promise<http.IncomingMessage> =>
  (await once(request, 'response'))[0];

beforeAll(() => Promise.all([backend, proxy].map((listener) => once(listener.listen(0, ip), 'listening'))));
afterAll(() => {
  agent.destroy();
  for (const closable of [client, server, proxy, backend]) closable.close();
});

test('preserves Host, cookies and header bytes, and drops hop-by-hop headers', async () => {
  handle = (request, response) => response.setHeader('set-cookie', ['a=1', 'b=2']).end(JSON.stringify(request.headers));
  const headers = { host: 'shop.example', cookie: 'a=1', name: Buffer.from('€à').toString('latin1') };
  const response = await responseTo(open({ headers: { ...headers, connection: 'x-hop', 'x-hop': '1' } }).end());
  expect(response.headers['set-cookie']).toEqual(['a=1', 'b=2']);
  expect(JSON.parse(await text(response))).toEqual(headers);
});

test('keeps the connection across responses without a body', async () => {
  const ports = new Set<unknown>();
  for (const [method, status] of [
    ['HEAD', 200],
    ['GET', 204],
    ['GET', 304],
  ] as const) {
    handle = (request, response) => {
      ports.add(request.socket.remotePort);
      response.writeHead(status, { 'content-length': 5 }).end();
    };
    const response = await responseTo(open({ method }).end());
    expect([response.statusCode, await text(response)]).toEqual([status, '']);
    if (method === 'HEAD') expect(response.headers['content-length']).toBe('5');
  }
  expect(ports.size).toBe(1);
});

test.each([{}, { 'content-length': 1_000_001 }])(
  'streams in both directions after 100 Continue: %j',
  async (headers) => {
    handle = (request, response) => request.pipe(response);
    const request = open({ method: 'POST', headers: { expect: '100-continue', ...headers } });
    await once(request, 'continue');
    request.write('>');
    const response = await responseTo(request);
    const rest = '0123456789'.repeat(100_000);
    request.end(rest);
    expect((await text(response)) === `>${rest}`).toBe(true);
  },
);

test('reads a response that ends with the connection', async () => {
  handle = (request) => request.socket.end('HTTP/1.0 200 OK\n\nold');
  expect(await text(await responseTo(open().end()))).toBe('old');
});

test('passes a truncated body on as an error', async () => {
  handle = (_, response) => response.write('part');
  const response = await responseTo(open().end());
  backend.closeAllConnections();
  await expect(text(response)).rejects.toThrow('aborted');
});

test('tunnels an upgraded connection, including its first and last bytes', async () => {
  backend.once('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\nfirst ');
    socket.pipe(socket);
  });
  const [, socket, head] = await once(
    open({ headers: { connection: 'Upgrade', upgrade: 'websocket' } }).end(),
    'upgrade',
  );
  socket.end('last');
  expect(`${head}${await text(socket)}`).toBe('first last');
});
