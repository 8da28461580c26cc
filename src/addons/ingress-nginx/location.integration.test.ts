// Tests annotations on a real nginx, in front of backends that echo their name and the request.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import type { EndpointSlice, Ingress, Secret, Service } from '../../kubernetes/api/generated/types.ts';
import { annotationPrefix } from '../../kubernetes/api/support/ingress-annotations.ts';
import { nginxConfig } from './config.ts';
import { passwordsOf, sitesOf } from './routes.ts';
import { withCertificatesIn } from './testing/certificates.ts';

const namespace = 'shop';
const ingress = (host: string, options: Record<string, string>, service = 'old') =>
  ({
    metadata: {
      name: `${host.replace('*', 'all')}-${service}`,
      namespace,
      annotations: Object.fromEntries(Object.entries(options).map(([name, value]) => [annotationPrefix + name, value])),
    },
    spec: {
      rules: [
        {
          host,
          http: {
            paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name: service, port: { number: 80 } } } }],
          },
        },
      ],
    },
  }) as unknown as Ingress;
const canary = (host: string, options: Record<string, string>, service = 'new') => [
  ingress(host, { canary: 'true', ...options }, service),
  ingress(host, {}),
];

const odd = 'a"; } evil { \\';
const ingresses = [
  ...canary('header', { 'canary-by-header': 'X-Try', 'canary-by-cookie': 'try-it' }),
  ...canary('value', { 'canary-by-header': 'X-Try', 'canary-by-header-value': odd }),
  ...canary('pattern', { 'canary-by-header': 'X-Try', 'canary-by-header-pattern': '^be+ta' }),
  ...canary('third', { 'canary-weight': '300', 'canary-weight-total': '1000' }),
  ...canary('all', { 'canary-weight': '100', 'canary-by-header': 'X-Try' }),
  ...canary('nobody', { 'canary-weight': '100' }, 'none'),
  ingress('alone', { canary: 'true', 'canary-weight': '100' }),
  ingress('sticky', { affinity: 'cookie', 'session-cookie-name': 'route', 'session-cookie-max-age': '60' }, 'both'),
  ingress('hashed', { 'upstream-hash-by': '$request_uri' }, 'both'),
  ingress('locked', { 'auth-type': 'basic', 'auth-secret': 'users', 'auth-realm': odd }),
  ingress('mapped', { 'auth-type': 'basic', 'auth-secret': 'shop/map', 'auth-secret-type': 'auth-map' }),
  ingress('keyless', { 'auth-type': 'basic', 'auth-secret': 'missing' }),
  ingress('office', { 'whitelist-source-range': '203.0.113.0/24, 198.51.100.7' }),
  ingress('home', { 'allowlist-source-range': '127.0.0.0/8' }),
  ingress('banned', { 'denylist-source-range': '127.0.0.1' }),
  ingress('typo', { 'whitelist-source-range': '127.0.0.0/8; allow all' }),
  ingress('slow', { 'limit-rpm': '1', 'limit-burst-multiplier': '2', 'limit-connections': '5' }),
  ingress('root', { 'app-root': '/app' }),
  ingress('moved', { 'permanent-redirect': 'https://new.test/x', 'permanent-redirect-code': '308' }),
  ingress('secure', { 'force-ssl-redirect': 'true' }),
  ingress('open', { 'enable-cors': 'true' }),
  ingress('friends', { 'enable-cors': 'true', 'cors-allow-origin': 'https://*.a.test, http://b.test:81' }),
  ingress('small', { 'proxy-body-size': '10', 'proxy-read-timeout': '1', 'upstream-vhost': 'inner.test' }),
  ingress('*.star', {}),
  ingress('external', { 'auth-url': 'http://AUTH/check', 'auth-response-headers': 'X-User, X-Role' }),
  ingress('posted', { 'auth-url': 'http://AUTH', 'auth-method': 'POST', 'auth-request-redirect': '/home' }),
  ingress('login', { 'auth-url': 'http://AUTH/check', 'auth-signin': 'https://$host/start' }),
  ingress('portal', {
    'auth-url': 'http://AUTH/check',
    'auth-signin': '/start?next=$escaped_request_uri',
    'auth-signin-redirect-param': 'next',
  }),
  ingress('broken', { 'auth-url': 'http://AUTH/error' }),
  ingress('unresolved', { 'auth-url': 'http://auth.test/check' }),
  ingress('either', { 'auth-url': 'http://AUTH/check', 'allowlist-source-range': '127.0.0.1', satisfy: 'any' }),
  ingress('both', { 'auth-url': 'http://AUTH/check', 'allowlist-source-range': '127.0.0.1' }),
  ingress('mutual', { 'auth-tls-secret': 'shop/ca' }),
  ingress('tried', { canary: 'true', 'canary-weight': '100' }, 'new'),
  ingress('tried', { 'auth-url': 'http://AUTH/check' }),
];
const secrets = [
  { metadata: { name: 'users', namespace }, data: { auth: btoa('ann:{PLAIN}open\n') } },
  { metadata: { name: 'map', namespace }, data: { bob: btoa('{PLAIN}up') } },
] as unknown as Secret[];

const listening = async (server: http.Server) => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
};

skipIf(spawnSync('nginx', ['-v']).status !== 0 && 'nginx is not installed').describe('nginx', () => {
  const servers = ['old', 'new'].map((name) =>
    http.createServer(({ url, headers }, response) => {
      response.setHeader('x-received', JSON.stringify(headers));
      if (url !== '/never') response.setHeader('x-host', headers.host ?? '').end(name);
    }),
  );
  /** The requests that the authentication service has received. */
  const checks: http.IncomingMessage[] = [];
  const authService = http.createServer((request, response) => {
    checks.push(request);
    const user = request.headers.authorization;
    const verdict = { ann: 200, bob: 403 }[user ?? ''] ?? 401;
    response.writeHead(request.url === '/error' ? 404 : verdict, { 'x-user': user ?? '', 'set-cookie': 'session=1' });
    response.end();
  });
  let folder = '';
  let port = 0;
  let nginx: ChildProcess;

  const send = (host: string, headers: Record<string, string> = {}, { path = '/', method = 'GET', body = '' } = {}) =>
    new Promise<{ status: number; text: string; headers: http.IncomingHttpHeaders }>((resolve, reject) => {
      const options = { host: '127.0.0.1', port, path, method, headers: { host, ...headers }, agent: false };
      const request = http.request(options, async (response) =>
        resolve({
          status: response.statusCode ?? 0,
          text: (await response.toArray()).join(''),
          headers: response.headers,
        }),
      );
      request.on('error', reject).end(body);
    });
  const who = async (...what: Parameters<typeof send>) => (await send(...what)).text;
  const status = async (...what: Parameters<typeof send>) => (await send(...what)).status;
  const many = async <T>(count: number, each: (i: number) => Promise<T>) => {
    const all: T[] = [];
    for (let i = 0; i < count; i++) all.push(await each(i));
    return all;
  };

  beforeAll(async () => {
    const [old = 0, next = 0] = await Promise.all(servers.map(listening));
    const behind = { old: [old], new: [next], both: [old, next], none: [] };
    const services = Object.keys(behind).map((name) => ({
      metadata: { name, namespace },
      spec: { ports: [{ port: 80 }] },
    }));
    const slices = Object.entries(behind).flatMap(([name, ports]) =>
      ports.map((each) => ({
        metadata: { namespace, labels: { 'kubernetes.io/service-name': name } },
        endpoints: [{ addresses: ['127.0.0.1'] }],
        ports: [{ port: each }],
      })),
    );
    const free = http.createServer();
    port = await listening(free);
    await once(free.close(), 'close');
    folder = mkdtempSync(join(tmpdir(), 'drydock-nginx-'));
    chmodSync(folder, 0o755);
    for (const each of ingresses)
      writeFileSync(join(folder, `${namespace}_${each.metadata.name}`), passwordsOf(each, secrets) ?? '');
    const sites = sitesOf({
      ingresses,
      secrets,
      services: services as Service[],
      slices: slices as unknown as EndpointSlice[],
    });
    const text = (await withCertificatesIn(folder, nginxConfig(sites, new Set())))
      .replace(/listen (\d+)/g, (_, of) => `listen ${of === '80' ? `127.0.0.1:${port}` : `unix:${join(folder, of)}`}`)
      .replaceAll('/tmp/passwords', folder)
      .replaceAll('//AUTH', `//127.0.0.1:${await listening(authService)}`)
      .replace('/dev/stdout', '/dev/null');
    writeFileSync(join(folder, 'nginx.conf'), `pid ${join(folder, 'pid')};\n${text}`);
    expect(spawnSync('nginx', ['-tq', '-c', join(folder, 'nginx.conf')], { encoding: 'utf8' }).stderr).toBe('');
    nginx = spawn('nginx', ['-c', join(folder, 'nginx.conf'), '-g', 'daemon off;'], { stdio: 'ignore' });
    await vi.waitFor(async () => expect(await status('unknown')).toBe(404), 10_000);
  });

  afterAll(async () => {
    if (nginx?.kill()) await once(nginx, 'exit');
    for (const server of [...servers, authService]) server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });

  it.each<[string, Record<string, string>, string]>([
    ['header', {}, 'old'],
    ['header', { 'x-try': 'always' }, 'new'],
    ['header', { cookie: 'a=b; try-it=always' }, 'new'],
    ['header', { cookie: 'dont-try-it=always' }, 'old'],
    ['header', { 'x-try': 'never', cookie: 'try-it=always' }, 'old'],
    ['header', { 'x-try': 'maybe', cookie: 'try-it=always' }, 'new'],
    ['value', { 'x-try': odd }, 'new'],
    ['value', { 'x-try': 'always' }, 'old'],
    ['pattern', { 'x-try': 'beeta-2' }, 'new'],
    ['pattern', { 'x-try': 'alpha' }, 'old'],
    ['all', {}, 'new'],
    ['all', { 'x-try': 'never' }, 'old'],
    ['nobody', {}, 'old'],
  ])('the canary of %s, asked with %j: %s', async (host, headers, expected) => {
    expect(await who(host, headers)).toBe(expected);
  });

  it('a canary gets its share, and nothing without another Ingress', async () => {
    const share = (await many(400, () => who('third'))).filter((name) => name === 'new').length;
    // more than six standard deviations to either side of 120
    expect(share).toBeGreaterThan(60);
    expect(share).toBeLessThan(180);
    expect(await status('alone')).toBe(404);
  });

  it('a cookie, or a hash, keeps a visitor with one pod', async () => {
    const firsts = await many(40, () => send('sticky'));
    expect(new Set(firsts.map(({ text }) => text))).toEqual(new Set(['old', 'new']));
    for (const { text, headers } of firsts) {
      const [set = ''] = headers['set-cookie'] ?? [];
      expect(set).toMatch(/^route=\w+; Path=\/; Max-Age=60; HttpOnly$/);
      const again = await send('sticky', { cookie: `a=b; ${set.split(';')[0]}` });
      expect([again.text, again.headers['set-cookie']]).toEqual([text, undefined]);
    }
    const byPath = () => many(40, (i) => who('hashed', {}, { path: `/${i}` }));
    const first = await byPath();
    await who('hashed');
    expect(await byPath()).toEqual(first);
  });

  it('passwords', async () => {
    const as = (words: string) => ({ authorization: `Basic ${btoa(words)}` });
    expect(await send('locked')).toMatchObject({
      status: 401,
      headers: { 'www-authenticate': `Basic realm="${odd}"` },
    });
    expect(await status('locked', as('ann:shut'))).toBe(401);
    expect(await who('locked', as('ann:open'))).toBe('old');
    expect(await status('mapped')).toBe(401);
    expect(await who('mapped', as('bob:up'))).toBe('old');
    expect((await send('locked', as('ann:open'))).headers['x-received']).not.toContain('authorization');
  });

  it('auth-url admits only what its service accepts', async () => {
    expect(await status('external', { authorization: 'bob' })).toBe(403);
    const forged = { authorization: 'ann', 'x-user': 'root', 'x-role': 'admin' };
    const { text, headers } = await send('external', forged, { method: 'PUT', path: '/a?b=c', body: 'data' });
    expect([text, headers['set-cookie']]).toEqual(['old', ['session=1']]);
    const received = JSON.parse(`${headers['x-received']}`);
    expect([received['x-user'], received['x-role'], received['content-length']]).toEqual(['ann', undefined, '4']);
    expect(checks.at(-1)).toMatchObject({ method: 'GET', url: '/check' });
    expect(checks.at(-1)?.headers).toMatchObject({
      'x-original-url': 'http://external/a?b=c',
      'x-original-method': 'PUT',
      'x-auth-request-redirect': '/a?b=c',
    });
    expect(checks.at(-1)?.headers['content-length']).toBeUndefined();

    expect(await who('posted', { authorization: 'ann' })).toBe('old');
    expect(checks.at(-1)).toMatchObject({ method: 'POST', url: '/' });
    expect(checks.at(-1)?.headers).toMatchObject({ 'x-auth-request-redirect': '/home', 'x-original-uri': '/' });
    expect(await who('tried', { authorization: 'ann' })).toBe('new');
  });

  it('auth-signin redirects with the original URL', async () => {
    const path = '/a%20b?x=1&y=2+3;z=%26';
    const target = async (host: string) => new URL((await send(host, {}, { path })).headers.location ?? '');
    const login = await target('login');
    expect([login.origin, login.pathname]).toEqual(['https://login', '/start']);
    expect([...login.searchParams]).toEqual([['rd', `http://login${path}`]]);
    const portal = await target('portal');
    expect([portal.origin, ...portal.searchParams]).toEqual(['http://portal', ['next', path]]);
    expect(await status('login', { authorization: 'bob' })).toBe(403);
  });

  it.each([
    ['office', 403],
    ['home', 200],
    ['banned', 403],
    ['typo', 503],
    ['keyless', 503],
    ['external', 401],
    ['tried', 401],
    ['broken', 500],
    ['unresolved', 500],
    ['either', 200],
    ['both', 401],
    ['mutual', 503],
    ['one.star', 200],
    ['two.labels.star', 404],
  ])('%s answers %i', async (host, expected) => {
    expect(await status(host)).toBe(expected);
  });

  it('limits', async () => {
    expect(await many(5, () => status('slow'))).toEqual([200, 200, 200, 503, 503]);
    expect(await send('small', {}, { method: 'POST', body: '0123456789' })).toMatchObject({
      status: 200,
      headers: { 'x-host': 'inner.test' },
    });
    expect(await status('small', {}, { method: 'POST', body: '0123456789a' })).toBe(413);
    expect(await status('small', {}, { path: '/never' })).toBe(504);
  });

  it.each([
    ['root', 302, 'http://root/app'],
    ['moved', 308, 'https://new.test/x'],
    ['secure', 308, 'https://secure/'],
  ])('%s sends on', async (host, code, location) => {
    expect(await send(host)).toMatchObject({ status: code, headers: { location } });
  });

  it('other origins', async () => {
    const allowed = { 'access-control-allow-origin': '*', 'access-control-max-age': '1728000' };
    expect(await send('open', {}, { method: 'OPTIONS' })).toMatchObject({ status: 204, headers: allowed });
    const origins = ['https://x.a.test', 'http://b.test:81', 'https://x.a.test.evil.test', 'https://a.test'];
    const responses = await Promise.all(origins.map((origin) => send('friends', { origin })));
    expect(responses.map(({ headers }) => headers['access-control-allow-origin'])).toEqual([
      ...origins.slice(0, 2),
      undefined,
      undefined,
    ]);
  });
});
