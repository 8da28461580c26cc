import { once } from 'node:events';
import type { Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { connect, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { createHttpsServer } from './https-server.ts';

const body = 'x'.repeat(100_000);
let server: Server;
let client: TLSSocket;

beforeEach(async () => {
  const authority = await openAuthority(Date.now());
  const { certificate, key } = await authority.issueServer(['localhost'], ['127.0.0.1']);
  server = createHttpsServer({ cert: certificate, key }, async (request, response) => {
    response.end(request.method === 'GET' ? body : `received ${(await buffer(request)).length}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, ca: authority.certificate });
  await once(client, 'secureConnect');
});
afterEach(() => {
  client.destroy();
  server.close();
});

test('reads a large request that arrives before a large response has drained', async () => {
  const post = `POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  client.write(`GET / HTTP/1.1\r\nHost: a\r\n\r\n${post}`);
  expect((await text(client)).slice(-15)).toBe('received 100000');
});

test('accepts a URL as long as a script passed to kubectl exec', async () => {
  client.write(`POST /?command=${body} HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
  expect(await text(client)).toMatch(/^HTTP\/1.1 200/);
});

test('keeps the bytes of an upgraded connection until they are read', async () => {
  client.end(`GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: test\r\n\r\n${body}`);
  const [, socket, head] = await once(server, 'upgrade');
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(head.length + (await buffer(socket)).length).toBe(body.length);
});
