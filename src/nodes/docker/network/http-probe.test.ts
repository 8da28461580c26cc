import { once } from 'node:events';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { selfSigned } from '../../../kubernetes/controllers/certificates/authority.ts';
import type { Agent } from '../../machine/agent.ts';
import { httpProbe } from './http-probe.ts';

/** Opens each "tcp" stream as a connection on the loopback. */
const agent = {
  open(items: string[]) {
    const socket = connect(Number(items[items.indexOf('port') + 1]), '127.0.0.1');
    return {
      started: once(socket, 'connect'),
      result: once(socket, 'close').catch(() => {}),
      stdout: Readable.toWeb(socket),
      write: async (bytes: Uint8Array) => void socket.write(bytes),
      close: () => socket.end(),
    };
  },
} as unknown as Agent;

const respond: RequestListener = ({ url }, response) => {
  response.writeHead(Number(url?.slice(1)), { location: '/200' }).end();
};

async function probe(server: Server, path: string) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return httpProbe(agent, { scheme: 'https', host: '127.0.0.1', port, path, headers: [], timeoutSeconds: 5 });
}

async function httpsServer() {
  const { certificate: cert, key } = await selfSigned(wallNow(), 'web', ['another.example'], []);
  return createHttpsServer({ cert, key }, respond);
}

test.each([
  ['/200', { success: true }],
  ['/302', { success: true }],
  ['/503', { success: false, status: 503 }],
])('an HTTPS probe of %s accepts any certificate', async (path, outcome) => {
  expect(await probe(await httpsServer(), path)).toMatchObject(outcome);
});

test('an HTTPS probe of a plain HTTP server says so', async () => {
  expect(await probe(createHttpServer(respond), '/200')).toMatchObject({ success: false, notTls: true });
});

test('an HTTPS probe fails if the server closes the connection', async () => {
  const server = createHttpServer().on('connection', (socket) => socket.end());
  expect((await probe(server, '/200')).message).toMatch(/: EOF$/);
});
