// The resolver and connections are mocks, so these tests use no network.

import { expect, test } from 'vitest';
import { createMirroredFetch, type Mirror, readMirror } from './mirrors.ts';
import type { OutboundOptions } from './outbound-fetch.ts';

const manifest = 'https://registry-1.docker.io/v2/acme/shop/manifests/1';
const mirrored = '/v2/acme/shop/manifests/1?ns=docker.io';

function fixture(flags: string[], respond: (url: URL, headers: Headers) => Response, options: OutboundOptions = {}) {
  const requests: string[] = [];
  const outside = createMirroredFetch(
    {
      lookup: async (name) => [name.endsWith('.lan') ? '192.168.1.5' : '198.41.0.4'],
      async connect(url, _, headers) {
        requests.push(`${url.href} ${headers.get('authorization') ?? ''}`.trim());
        return respond(url, headers);
      },
      ...options,
    },
    flags.map((flag) => readMirror(flag) as Mirror),
  );
  return {
    requests,
    get: async (url: string, headers = {}) => (await outside(url, new Headers(headers), 100)).text(),
  };
}
const itsName = (url: URL) => new Response(url.hostname);
const status = (code: number, headers = {}) => new Response('', { status: code, headers });

test.each([
  ['https://mirror.lan', { registry: 'docker.io', url: 'https://mirror.lan' }],
  ['GHCR.io=http://mirror.lan:5000/v2/', { registry: 'ghcr.io', url: 'http://mirror.lan:5000' }],
  ['registry.lan:5000=https://mirror.lan/cache/', { registry: 'registry.lan:5000', url: 'https://mirror.lan/cache' }],
  ['mirror.lan', undefined],
  ['ghcr.io=', undefined],
  ['ftp://mirror.lan', undefined],
  ['https://me:secret@mirror.lan', undefined],
  ['https://mirror.lan:99999', undefined],
])('--registry-mirror=%s', (text, read) => {
  expect(readMirror(text)).toEqual(read);
});

test("tries only the registry's own mirrors, in order, and then the registry", async () => {
  const flags = ['http://a.lan', 'ghcr.io=http://c.lan', 'http://b.lan'];
  expect(await fixture(flags, itsName).get(manifest)).toBe('a.lan');
  const { requests, get } = fixture(flags, (url) => (url.host.endsWith('.lan') ? status(404) : itsName(url)));
  expect(await get(manifest)).toBe('registry-1.docker.io');
  expect(requests).toEqual([`http://a.lan${mirrored}`, `http://b.lan${mirrored}`, manifest]);
});

test("a mirror gets its own token, and never the registry's credentials", async () => {
  const { requests, get } = fixture(['http://a.lan'], (url, headers) => {
    if (url.pathname === '/token') return Response.json({ token: 'its-own' });
    return headers.has('authorization')
      ? itsName(url)
      : status(401, { 'www-authenticate': 'Bearer realm="http://a.lan/token"' });
  });
  expect(await get(manifest)).toBe('a.lan');
  expect(await get(manifest, { authorization: 'Basic secret' })).toBe('registry-1.docker.io');
  expect(requests.slice(1)).toEqual([
    'http://a.lan/token?scope=repository%3Aacme%2Fshop%3Apull',
    `http://a.lan${mirrored} Bearer its-own`,
    `${manifest} Basic secret`,
  ]);
});

test('a mirror grants no access to its network, and the page cannot fetch from it directly', async () => {
  const { requests, get } = fixture(['http://a.lan'], (url) =>
    url.host === 'a.lan' ? status(302, { location: 'http://other.lan/' }) : itsName(url),
  );
  await expect(get('http://a.lan/admin')).rejects.toThrow('a.lan is not a public address');
  expect(await get(manifest)).toBe('registry-1.docker.io');
  expect(requests).toEqual([`http://a.lan${mirrored}`, manifest]);
});

test('offline, only mirrors are tried, and errors name the mirror', async () => {
  const offline = (respond: typeof itsName) => fixture(['http://a.lan'], respond, { offline: true }).get(manifest);
  expect(await offline(itsName)).toBe('a.lan');
  await expect(offline(() => status(404))).rejects.toMatchObject({ how: 'offline' });
  await expect(offline(() => status(503))).rejects.toMatchObject({
    how: 'failed',
    message: 'the mirror http://a.lan returned 503; registry-1.docker.io is blocked: this server is offline',
  });
});
