// Outbound requests over real sockets. The resolver is a table, and the dialer and the proxy connect only to this
// file's loopback servers, whatever address they are given.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { selfSigned } from '../../../kubernetes/controllers/certificates/authority.ts';
import { createOutboundFetch, type OutboundOptions } from './outbound-fetch.ts';
import { createTransport, type Dial, dialTcp } from './transport.ts';

const clock = new ScaledClock();
const [up, down, slow, silent] = ['198.41.0.4', '198.41.0.5', '198.41.0.6', '2a00::1'] as const;
const names: Record<string, string[]> = {
  'registry.test': [up],
  'proxy.test': ['10.0.0.1'],
  'inside.test': ['10.1.2.3'],
};
const { key, certificate: cert } = await selfSigned(Date.now(), 'test', [...Object.keys(names), 'unresolved.test'], []);
let dialed: { address: string; signal: AbortSignal }[];
let tunnels: string[];

const origin: RequestListener = ({ url, headers }, response) => {
  if (url === '/redirect') response.writeHead(302, { location: 'https://inside.test/' });
  if (url === '/stall') response.write('start');
  else response.end(`${headers.host}${url}${headers['proxy-authorization'] ?? ''}`);
};

function proxy({ url = '', headers }: IncomingMessage, socket: Duplex): void {
  tunnels.push(url);
  socket.on('error', () => {});
  if (url.startsWith('stall.test')) socket.resume();
  else if (headers['proxy-authorization'] === `Basic ${btoa('me:p@ss')}`) {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(localPort(url.endsWith(':80') ? 80 : 443), '127.0.0.1'), socket, () => {});
  } else socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
}

const servers: Record<number, Server> = {
  80: createServer(origin),
  443: createTlsServer({ key, cert }, origin),
  3128: createServer().on('connect', proxy),
  3129: createTlsServer({ key, cert }).on('connect', proxy),
};
await Promise.all(Object.values(servers).map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
const localPort = (port: number) => ((servers[port] as Server).address() as AddressInfo).port;

const dial: Dial = async (address, port, signal) => {
  dialed.push({ address, signal });
  if (address === slow) await sleep(clock, 400);
  if (address === silent) await once(signal, 'abort');
  if (address === down || address === silent) throw new Error(`connect ECONNREFUSED ${address}:${port}`);
  return dialTcp('127.0.0.1', localPort(port), signal);
};

async function get(url: string, options: OutboundOptions): Promise<string> {
  const lookup = async (name: string) => names[name] ?? [];
  const outside = createOutboundFetch({ lookup, connect: createTransport(clock, dial, cert), ...options });
  return (await outside(url, new Headers(), 1000)).text();
}
const resolvingTo = (...addresses: string[]) => ({ lookup: async () => addresses });
const env = { HTTPS_PROXY: 'http://me:p%40ss@proxy.test:3128', HTTP_PROXY: 'me:p%40ss@proxy.test:3128' };

beforeEach(() => {
  dialed = [];
  tunnels = [];
});
afterAll(() => {
  for (const server of Object.values(servers)) server.close();
  clock.close();
});

test('tries every address, alternating families, and cancels the attempts that lose', async () => {
  expect(await get('https://registry.test/v2/?a', resolvingTo(down, up, silent))).toBe('registry.test/v2/?a');
  expect(dialed.map(({ address, signal }) => [address, signal.aborted])).toEqual([
    [down, true],
    [silent, true],
    [up, false],
  ]);
});

test('a slow address still wins after later ones have failed', async () => {
  expect(await get('http://registry.test/', resolvingTo(slow, down))).toBe('registry.test/');
  await expect(get('http://registry.test/', resolvingTo(down))).rejects.toThrow(`ECONNREFUSED ${down}:80`);
});

test.each([env.HTTPS_PROXY, 'https://me:p%40ss@proxy.test:3129'])('tunnels https by name through %s', async (value) => {
  for (const host of ['registry.test', 'unresolved.test'])
    expect(await get(`https://${host}/`, { env: { HTTPS_PROXY: value } })).toBe(`${host}/`);
  expect(tunnels).toEqual(['registry.test:443', 'unresolved.test:443']);
  expect(dialed.map(({ address }) => address)).toEqual(['10.0.0.1', '10.0.0.1']);
});

test('tunnels plain http to the checked address, and honours NO_PROXY', async () => {
  expect(await get('http://registry.test/', { env })).toBe('registry.test/');
  expect(await get('https://registry.test/', { env: { ...env, NO_PROXY: '.test' } })).toBe('registry.test/');
  expect(tunnels).toEqual([`${up}:80`]);
});

test.each([
  ['https://inside.test/', 'not a public address'],
  ['https://10.1.2.3/', 'not a public address'],
  ['http://proxy.test:3128/', 'not a public address'],
  ['http://unresolved.test/', 'no such host'],
  ['https://unresolved.test:8443/', 'no such host'],
  ['https://intranet/', 'no such host'],
  ['https://wiki.internal./', 'no such host'],
])('a proxy does not allow access to %s', async (url, message) => {
  await expect(get(url, { env })).rejects.toThrow(message);
  expect(dialed).toEqual([]);
});

test('redirects through a proxy are checked too', async () => {
  await expect(get('https://registry.test/redirect', { env })).rejects.toMatchObject({ how: 'refused' });
  expect(await get('https://registry.test/redirect', { env, allow: ['inside.test'] })).toBe('inside.test/');
});

test('verifies the certificate inside a tunnel', async () => {
  await expect(get('https://other.test/', { env })).rejects.toThrow("does not match certificate's altnames");
  const untrusting = { env, connect: createTransport(clock, dial) };
  await expect(get('https://registry.test/', untrusting)).rejects.toThrow('NODE_EXTRA_CA_CERTS');
});

test('errors name the proxy but not its password', async () => {
  await expect(get('https://registry.test/', { env: { HTTPS_PROXY: 'me:wrong@proxy.test:3128' } })).rejects.toThrow(
    /^proxyconnect proxy.test:3128: CONNECT registry.test:443: 407 Proxy Authentication Required$/,
  );
});

test('times out while connecting, while tunnelling and in the body', async () => {
  const timeout = 300;
  await expect(get('https://registry.test/', { ...resolvingTo(silent), timeout })).rejects.toThrow('no response');
  await expect(get('https://stall.test/', { env, timeout })).rejects.toThrow('through the proxy proxy.test:3128');
  await expect(get('https://registry.test/stall', { env, timeout })).rejects.toThrow(/abort|no response/);
});
