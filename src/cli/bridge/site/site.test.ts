import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { request as askSecurely } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { needsPosix } from '../../../base/lib/testing/posix.ts';
import { selfSigned } from '../../../kubernetes/controllers/certificates/authority.ts';
import { isAllowedHost, isCrossSite, isLoopback } from './hosts.ts';
import { openSite, type Site } from './site.ts';

let folder = '';
let site: Site;
let gone = () => {};
const left = new Promise<void>((resolve) => {
  gone = resolve;
});

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'drydock-site-'));
  const directory = join(folder, 'dist');
  mkdirSync(join(directory, 'assets'), { recursive: true });
  writeFileSync(join(folder, 'secret.txt'), 'secret');
  writeFileSync(join(directory, 'index.html'), '<p>page</p>');
  writeFileSync(join(directory, 'assets', 'page-AbCd_12-.js'), '// words\n'.repeat(500));
  writeFileSync(join(directory, 'v86.wasm'), '');
  writeFileSync(join(directory, 'state.bin.gz'), 'packed');
  site = await openSite({
    directory,
    port: 0,
    routes: [
      async (request) => (request.url.endsWith('/echo') ? new Response(request.body) : undefined),
      async (request) => {
        if (!request.url.endsWith('/watch')) return undefined;
        request.signal.addEventListener('abort', gone);
        return new Response(new ReadableStream({ start: (to) => to.enqueue(new TextEncoder().encode('first')) }));
      },
      async (request) => {
        if (request.url.endsWith('/breaks')) throw new Error('the reason');
        return undefined;
      },
    ],
  });
});
afterAll(async () => {
  await site.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Sends a request verbatim: fetch would normalize its path and headers. */
function raw(path: string, headers: Record<string, string> = {}) {
  return new Promise<{ status: number; headers: Record<string, unknown>; body: Buffer }>((resolve, reject) => {
    const request = httpRequest({ host: '127.0.0.1', port: site.port, path, headers }, async (response) => {
      const parts: Buffer[] = [];
      for await (const part of response) parts.push(part as Buffer);
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: Buffer.concat(parts) });
    });
    request.on('error', reject).end();
  });
}

describe('files', () => {
  it.each([
    ['/', 'text/html; charset=utf-8', 'no-cache'],
    ['/?lesson=1', 'text/html; charset=utf-8', 'no-cache'],
    ['/assets/page-AbCd_12-.js', 'text/javascript; charset=utf-8', 'max-age=31536000, immutable'],
    ['/v86.wasm', 'application/wasm', 'no-cache'],
    ['/state.bin.gz', 'application/gzip', 'no-cache'],
  ])('%s is %s', async (path, type, cache) => {
    const { status, headers } = await raw(path);
    expect([status, headers['content-type'], headers['cache-control']]).toEqual([200, type, cache]);
    expect(headers['x-content-type-options']).toBe('nosniff');
    expect(headers['content-encoding']).toBeUndefined();
  });

  it('are compressed and cacheable', async () => {
    const path = '/assets/page-AbCd_12-.js';
    const { headers, body } = await raw(path, { 'accept-encoding': 'gzip' });
    expect(headers['content-encoding']).toBe('gzip');
    expect(gunzipSync(body).toString()).toBe('// words\n'.repeat(500));
    const again = await raw(path, { 'accept-encoding': 'gzip', 'if-none-match': String(headers['etag']) });
    expect([again.status, again.body.length]).toEqual([304, 0]);
  });

  it('are served as soon as they exist', async () => {
    expect((await raw('/node/manifest.json')).status).toBe(404);
    mkdirSync(join(folder, 'dist', 'node'));
    writeFileSync(join(folder, 'dist', 'node', 'manifest.json'), '{}');
    expect((await raw('/node/manifest.json')).headers['content-type']).toBe('application/json');
  });

  it.each(['/../secret.txt', '/%2e%2e/secret.txt', '/..%2fsecret.txt', '/assets/../../secret.txt'])(
    'outside the site are not served: %s',
    async (path) => {
      const { status, body } = await raw(path);
      expect([400, 404]).toContain(status);
      expect(body.toString()).not.toContain('secret');
    },
  );

  needsPosix('symlinks').test('outside the site are not served through a symlink', async () => {
    symlinkSync(join(folder, 'secret.txt'), join(folder, 'dist', 'link.txt'));
    const { status, body } = await raw('/link.txt');
    expect(status).toBe(404);
    expect(body.toString()).not.toContain('secret');
  });

  it('are read-only', async () => {
    expect((await fetch(site.url, { method: 'PUT', body: 'x' })).status).toBe(405);
  });
});

describe('routes', () => {
  it('stream both ways, and detect a disconnect', async () => {
    const response = await fetch(`${site.url}echo`, { method: 'POST', body: 'to and fro' });
    expect(await response.text()).toBe('to and fro');
    const client = new AbortController();
    const watch = await fetch(`${site.url}watch`, { signal: client.signal });
    await watch.body?.getReader().read();
    client.abort();
    await left;
  });

  it('report their errors', async () => {
    const response = await fetch(`${site.url}breaks`);
    expect([response.status, await response.text()]).toEqual([500, 'the reason\n']);
  });

  it('reject cross-site requests', async () => {
    const headers = { 'sec-fetch-site': 'cross-site' };
    expect((await raw('/breaks', headers)).status).toBe(404);
  });
});

it('rejects foreign host names', async () => {
  const { status, body } = await raw('/', { host: 'rebound.example' });
  expect([status, body.toString()]).toEqual([403, 'this host name is not allowed\n']);
});

it('survives a client that resets while its upgrade is rejected', async () => {
  const broken = connect(site.port, '127.0.0.1');
  await once(broken, 'connect');
  const rawRequest = 'GET / HTTP/1.1\r\nHost: localhost\r\nOrigin: http://elsewhere.example\r\nConnection: Upgrade\r\n';
  broken.write(`${rawRequest}Upgrade: websocket\r\n\r\n`);
  broken.resetAndDestroy();
  await once(broken, 'close');
  expect((await raw('/')).status).toBe(200);
});

it('with a certificate, requires HTTPS only for other machines, on the same port', async () => {
  const certificate = await selfSigned(Date.now(), 'test', ['localhost'], ['127.0.0.1']);
  const both = await openSite({ directory: join(folder, 'dist'), port: 0, host: '0.0.0.0', certificate });
  const get = (from: typeof httpRequest, host: string) =>
    new Promise<unknown[]>((resolve, reject) => {
      const options = {
        host: '127.0.0.1',
        port: both.port,
        path: '/a?b',
        headers: { host },
        ca: certificate.certificate,
        servername: 'localhost',
      };
      from(options, (response) => resolve([response.resume().statusCode, response.headers.location]))
        .on('error', reject)
        .end();
    });
  expect(await get(httpRequest, '192.0.2.7:99')).toEqual([307, 'https://192.0.2.7:99/a?b']);
  expect(await get(askSecurely, '192.0.2.7:99')).toEqual([404, undefined]);
  expect(await get(httpRequest, 'localhost:99')).toEqual([404, undefined]);
  expect(await get(httpRequest, 'rebound.example')).toEqual([403, undefined]);
  expect(await get(askSecurely, 'rebound.example')).toEqual([403, undefined]);
  expect(both.url).toBe(`http://localhost:${both.port}/`);
  const silent = connect(both.port, '127.0.0.1');
  await once(silent, 'connect');
  const ended = once(silent, 'close');
  await both.close();
  await ended;
});

it.each([
  ['localhost', true],
  ['drydock.localhost:4173', true],
  ['127.0.0.1', true],
  ['127.0.1.1:80', true],
  ['::1', true],
  ['[::1]:4173', true],
  ['0.0.0.0', false],
  ['::', false],
  ['192.0.2.7:4173', false],
  ['127.example', false],
  ['localhost.example', false],
  [undefined, false],
])('%s is loopback: %s', (header, only) => {
  expect(isLoopback(header)).toBe(only);
});

it('reports a port in use, or tries the next ones', async () => {
  const { port } = site;
  await expect(openSite({ directory: folder, port })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  const second = await openSite({ directory: folder, port, others: 50 });
  expect(second.port).toBeGreaterThan(port);
  expect((await fetch(second.url)).status).toBe(404);
  await second.close();
});

it.each([
  ['localhost:4173', true],
  ['LOCALHOST', true],
  ['127.0.0.1:80', true],
  ['[::1]:4173', true],
  ['192.0.2.7:4173', true],
  ['drydock.localhost:1', true],
  ['lab-3:4173', true],
  ['lab-3.example', false],
  ['localhost.example', false],
  ['', false],
  ['[::1', false],
  [undefined, false],
])('Host %s is allowed: %s', (header, ours) => {
  expect(isAllowedHost(header, ['Lab-3'])).toBe(ours);
});

it.each([
  [{}, false],
  [{ 'sec-fetch-site': 'same-origin', origin: 'http://a' }, false],
  [{ 'sec-fetch-site': 'none' }, false],
  [{ 'sec-fetch-site': 'same-site' }, true],
  [{ host: 'a:1', origin: 'http://a:1' }, false],
  [{ host: 'a:1', origin: 'http://a:2' }, true],
  [{ host: 'a:1', origin: 'null' }, true],
])('%o is cross-site: %s', (headers, elsewhere) => {
  expect(isCrossSite(new Headers(headers as Record<string, string>))).toBe(elsewhere);
});
