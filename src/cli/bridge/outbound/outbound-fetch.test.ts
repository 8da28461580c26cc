// Tests the restrictions on outbound requests. The resolver and connections are mocks, so no network is used.

import { describe, expect, test } from 'vitest';
import { isPublicAddress } from './addresses.ts';
import { createOutboundFetch, type OutboundOptions } from './outbound-fetch.ts';
import { outboundRoute } from './route.ts';

const names: Record<string, string[]> = {
  'registry.test': ['198.41.0.4'],
  'other.test': ['198.41.0.5'],
  'inside.test': ['10.1.2.3'],
  'both.test': ['198.41.0.4', '127.0.0.1'],
  'registry.lan': ['192.168.1.5'],
};

function fixture(respond: (url: URL) => Response, options: OutboundOptions = {}) {
  const connections: { url: string; address: string; authorization: string | null }[] = [];
  const settings: OutboundOptions = {
    lookup: async (name) => {
      const found = names[name];
      if (!found) throw new Error('ENOTFOUND');
      return found;
    },
    connect: async (url, { hosts }, headers) => {
      connections.push({ url: url.href, address: hosts.join(), authorization: headers.get('authorization') });
      return respond(url);
    },
    ...options,
  };
  const outside = createOutboundFetch(settings);
  return { connections, settings, get: (url: string, headers = {}) => outside(url, new Headers(headers), 100) };
}
const hello = () => new Response('hello');

describe('public addresses', () => {
  test.each(['198.41.0.4', '8.8.8.8', '172.32.0.1', '2606:4700::1111'])('%s is public', (address) => {
    expect(isPublicAddress(address)).toBe(true);
  });
  test.each([
    '127.0.0.1',
    '0.0.0.0',
    '10.0.0.1',
    '172.31.255.255',
    '192.168.0.1',
    '169.254.169.254',
    '100.100.100.200',
    '168.63.129.16',
    '224.0.0.1',
    '255.255.255.255',
    '::1',
    '::',
    'fe80::1',
    'fd00:ec2::254',
    '::ffff:127.0.0.1',
    '::ffff:a9fe:a9fe',
    '64:ff9b::7f00:1',
    '2002:7f00:1::',
    'fe80::1%eth0',
    'localhost',
    '',
  ])('%s is not public', (address) => {
    expect(isPublicAddress(address)).toBe(false);
  });
});

describe('outbound fetch', () => {
  test('connects to the address that was checked', async () => {
    const { connections, get } = fixture(hello);
    expect(await (await get('https://registry.test/v2/')).text()).toBe('hello');
    expect(connections).toEqual([{ url: 'https://registry.test/v2/', address: '198.41.0.4', authorization: null }]);
  });

  test.each([
    'http://inside.test/',
    'http://both.test/',
    'http://127.0.0.1/',
    'http://[::1]:8080/',
    'http://[::ffff:10.0.0.1]/',
    'http://2130706433/',
    'http://0x7f.1/',
    'file:///etc/passwd',
    'ftp://registry.test/',
    'nonsense',
  ])('%s is refused without connecting', async (url) => {
    const { connections, get } = fixture(hello);
    await expect(get(url)).rejects.toMatchObject({ how: 'refused' });
    expect(connections).toEqual([]);
  });

  test('only allowed hosts may have private addresses', async () => {
    const { get } = fixture(hello, { allow: ['registry.lan', '127.0.0.1:5000'] });
    expect((await get('http://registry.lan:8080/')).status).toBe(200);
    expect((await get('http://127.0.0.1:5000/v2/')).status).toBe(200);
    await expect(get('http://127.0.0.1:5001/')).rejects.toThrow('--allow=127.0.0.1:5001');
  });

  test('checks redirects, and forwards no credentials to other hosts', async () => {
    const to = (location: string) => new Response(null, { status: 307, headers: { location } });
    const { connections, get } = fixture((url) =>
      url.pathname === '/blob'
        ? to('https://other.test/storage')
        : url.pathname === '/trap'
          ? to('http://inside.test/')
          : url.pathname === '/loop'
            ? to('/loop')
            : hello(),
    );
    expect((await get('https://registry.test/blob', { authorization: 'Bearer x' })).status).toBe(200);
    expect(connections.map(({ authorization }) => authorization)).toEqual(['Bearer x', null]);
    await expect(get('https://registry.test/trap')).rejects.toMatchObject({ how: 'refused' });
    await expect(get('https://registry.test/loop')).rejects.toThrow('redirects');
    expect(connections.some(({ address }) => address === '10.1.2.3')).toBe(false);
  });

  test('offline, only allowed hosts are reachable', async () => {
    const { get } = fixture(hello, { offline: true, allow: ['registry.lan'] });
    await expect(get('https://registry.test/')).rejects.toMatchObject({ how: 'offline' });
    expect((await get('http://registry.lan/')).status).toBe(200);
  });

  test('fails for oversized responses, timeouts and unknown hosts', async () => {
    const large = fixture(() => new Response('x'.repeat(101)));
    await expect(large.get('https://registry.test/').then((response) => response.text())).rejects.toThrow('100 bytes');
    const declared = fixture(() => new Response('x', { headers: { 'content-length': '101' } }));
    await expect(declared.get('https://registry.test/')).rejects.toThrow('100 bytes');
    const silent = fixture(hello, {
      timeout: 20,
      connect: (_url, _destination, _headers, signal) =>
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('aborted')))),
    });
    await expect(silent.get('https://registry.test/')).rejects.toThrow('no response in 0.02 s');
    await expect(silent.get('https://nowhere.test/')).rejects.toThrow('lookup nowhere.test: ENOTFOUND');
  });
});

describe.each([
  ['the well-known prefix', '192.0.0.170', '64:ff9b::198.41.0.4', '64:ff9b::a01:203'],
  ['a local-use /96', '64:ff9b:1::c000:aa', '64:ff9b:1::c629:4', '64:ff9b:1::a01:203'],
  ['a unique local /96', 'fd00:64::c000:ab', 'fd00:64::c629:4', 'fd00:65::c629:4'],
  ['a global /64', '2a00:1:2:3:c0:0:aa00:0', '2a00:1:2:3:c6:2900:400:0', '2a00:1:2:3:a:102:300:0'],
  ['a global /48', '2a00:1:2:c000:0:aa00::', '2a00:1:2:c629:0:400::', '2a00:1:2:a01:2:300::'],
  ['a global /32', '2a00:1:c000:aa::', '2a00:1:c629:4::', '2a00:1:a01:203::'],
])('DNS64 with %s', (_, discovered, publicAddress, privateAddress) => {
  const resolving = (address: string) =>
    fixture(hello, { lookup: async (name) => [name === 'ipv4only.arpa' ? discovered : address] });

  test('reaches a public IPv4 address', async () => {
    const { get, connections } = resolving(publicAddress);
    await get('https://registry.test/');
    expect(connections[0]?.address).toBe(publicAddress);
  });

  test('refuses a private address', async () => {
    const { get, connections } = resolving(privateAddress);
    for (const host of ['registry.test', `[${privateAddress}]`])
      await expect(get(`https://${host}/`)).rejects.toMatchObject({ how: 'refused' });
    expect(connections).toEqual([]);
  });
});

describe('GET fetch?url=', () => {
  const send = (settings: OutboundOptions, path: string, headers = {}) =>
    outboundRoute(settings)(new Request(`http://127.0.0.1:4173${path}`, { headers }));

  test('forwards the headers that registries use', async () => {
    const { settings, connections } = fixture(
      () =>
        new Response('{}', {
          status: 401,
          statusText: 'Who Are You',
          headers: { 'www-authenticate': 'Bearer realm="x"', 'set-cookie': 'a=b' },
        }),
    );
    const response = await send(settings, `/fetch?url=${encodeURIComponent('https://registry.test/v2/')}`, {
      authorization: 'Basic eA==',
      cookie: 'c=d',
    });
    expect([response?.status, response?.statusText]).toEqual([401, 'Who Are You']);
    expect(Object.fromEntries(response?.headers ?? [])).toMatchObject({
      'x-drydock-fetch': 'answered',
      'x-authenticate': 'Bearer realm="x"',
    });
    expect(response?.headers.get('www-authenticate') ?? response?.headers.get('set-cookie')).toBeNull();
    expect(connections[0]?.authorization).toBe('Basic eA==');
  });

  test('explains a refusal, and ignores other paths', async () => {
    const { settings } = fixture(hello);
    const refused = await send(settings, '/fetch?url=http://169.254.169.254/latest/');
    expect([refused?.status, refused?.headers.get('x-drydock-fetch')]).toEqual([403, 'refused']);
    expect(await refused?.text()).toContain('not a public address');
    expect((await send(settings, '/fetch?url=http://nowhere.test/'))?.status).toBe(502);
    expect((await send(settings, '/fetch'))?.status).toBe(400);
    expect(await send(settings, '/index.html')).toBeUndefined();
  });
});

test.each([
  ['restricted', 'https://github.com/a', 'https://raw.githubusercontent.com/b', 'answered'],
  ['restricted', 'https://ann.github.io/v2/a', 'https://other.test/b', 'refused'],
  ['restricted', 'https://ghcr.io/v2/a', 'https://other.test/b', 'answered'],
  ['restricted', 'https://ghcr.io/v2/a', 'http://other.test/b', 'refused'],
  ['restricted', 'https://ghcr.io/v2/a', 'https://registry.lan/b', 'refused'],
  ['approved', 'https://registry.lan/v2/a', 'https://registry.lan/b', 'answered'],
  ['approved', 'https://registry.lan/v2/a', 'https://other.test/b', 'answered'],
  ['approved', 'https://other.test/v2/a', 'https://registry.lan/b', 'refused'],
  ['approved', 'https://other.test/v2/a', 'http://third.test/b', 'refused'],
])('a request with &%s for %s that redirects to %s is %s', async (scope, from, to, result) => {
  const { settings, connections } = fixture((url) => (url.href === from ? Response.redirect(to) : hello()), {
    allow: ['registry.lan'],
    lookup: async (name) => names[name] ?? ['198.41.0.4'],
  });
  const response = await outboundRoute(settings)(new Request(`http://page.test/fetch?url=${from}&${scope}`));
  expect(response?.headers.get('x-drydock-fetch')).toBe(result);
  expect(connections.map(({ url }) => url)).toEqual(result === 'answered' ? [from, to] : [from]);
});
