import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { Duplex } from 'node:stream';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { realNow } from '../../../base/env/scaled-clock.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import type { Duplex as Connection } from '../../../base/lib/socket.ts';
import { type Authority, openAuthority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { fetchWithCa, secureConnection } from './tls-client.ts';

const serverName = 'hook.default.svc';
let authority: Authority;
let untrusted: Authority;
const servers: { close(): unknown; closeAllConnections(): void }[] = [];
let secure: number;
let plain: number;

beforeAll(async () => {
  authority = await openAuthority(realNow());
  untrusted = await openAuthority(realNow());
  const { certificate: cert, key } = await authority.issueServer([serverName], ['127.0.0.1']);
  const https = createServer({ cert, key }, (message, out) => {
    let text = '';
    message.on('data', (chunk) => {
      text += String(chunk);
    });
    message.on('end', () => out.end(`${message.method} ${message.headers.host}${message.url} ${text}`));
  });
  const http = createPlainServer((_, out) => out.end('plain'));
  for (const server of [https, http]) {
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  }
  secure = (https.address() as AddressInfo).port;
  plain = (http.address() as AddressInfo).port;
});

afterAll(() => {
  for (const server of servers) {
    server.close();
    server.closeAllConnections();
  }
});

async function raw(port: number): Promise<Connection> {
  const socket = connect(port, '127.0.0.1');
  await new Promise<void>((resolve, reject) => socket.once('connect', resolve).once('error', reject));
  return Duplex.toWeb(socket) as Connection;
}

test('sends a request over an existing connection', async () => {
  const connection = await secureConnection(await raw(secure), { serverName, ca: authority.certificate });
  const response = await exchangeHttp(connection, {
    method: 'POST',
    path: '/x?timeout=1s',
    headers: new Headers({ host: serverName }),
    body: new TextEncoder().encode('é'.repeat(50_000)),
  });
  expect(await response.text()).toBe(`POST ${serverName}/x?timeout=1s ${'é'.repeat(50_000)}`);
});

test('rejects a server that fails verification', async () => {
  const attempt = async (port: number, trust: { serverName: string; ca?: string }) =>
    secureConnection(await raw(port), trust).then(
      () => 'trusted',
      (error: Error) => error.message,
    );
  const unknown = 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
  expect(await attempt(secure, { serverName, ca: untrusted.certificate })).toBe(unknown);
  expect(await attempt(secure, { serverName })).toBe(unknown);
  expect(await attempt(secure, { serverName: 'other.default.svc', ca: authority.certificate })).toBe(
    'tls: failed to verify certificate: x509: certificate is valid for hook.default.svc, 127.0.0.1, not other.default.svc',
  );
  expect(await attempt(plain, { serverName, ca: authority.certificate })).toBe(
    'http: server gave HTTP response to HTTPS client',
  );
});

test('fetches a URL with a private CA', async () => {
  const url = `https://127.0.0.1:${secure}/hook?a=b`;
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
  expect(await (await fetchWithCa(url, init, authority.certificate)).text()).toBe(
    `POST 127.0.0.1:${secure}/hook?a=b {}`,
  );
  await expect(fetchWithCa(url, init, untrusted.certificate)).rejects.toThrow('unknown authority');
  expect(await (await fetchWithCa(`http://127.0.0.1:${plain}/`, {}, authority.certificate)).text()).toBe('plain');
  const abort = new AbortController();
  abort.abort();
  await expect(fetchWithCa(url, { ...init, signal: abort.signal }, authority.certificate)).rejects.toThrow();
});
