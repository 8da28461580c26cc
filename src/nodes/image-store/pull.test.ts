// The image store against an in-memory registry whose tags move, whose tokens expire and whose requests fail.

import { expect, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import type { Agent } from '../machine/agent.ts';
import { BlobCache } from './blob-cache.ts';
import { BundledRegistry } from './bundled-registry.ts';
import { loadImageArchive } from './image-archive.ts';
import { ImageStore } from './image-store.ts';
import { OciLayout } from './testing/oci-layout.ts';

const name = 'registry.test/shop:1';
const login = (...users: string[]) => ({ credentials: users.map((username) => ({ username, password: 'secret' })) });
const failure = (status: number, code = '', message = '', headers = {}) =>
  Response.json({ errors: [{ code, message }] }, { status, headers });

/**
 * Each token is valid for one request. `intercept` may replace the response to a token request or an authenticated one.
 */
function setUp(intercept: (path: string, user: string) => Response | false = () => false) {
  const layout = new OciLayout();
  const requests: string[] = [];
  const tokens = new Map<string, string>();
  let tagged = '';
  const outboundFetch = async (url: string, { authorization = '' }: Record<string, string> = {}) => {
    const path = new URL(url).pathname.replace('/v2/shop', '');
    if (path === '/token') {
      const [user = ''] = atob(authorization.slice('Basic '.length)).split(':');
      const token = `token-${requests.length}`;
      tokens.set(`Bearer ${token}`, user);
      return intercept(path, user) || Response.json({ token });
    }
    const user = tokens.get(authorization);
    tokens.delete(authorization);
    if (user === undefined)
      return failure(401, '', '', { 'www-authenticate': 'Bearer realm="https://auth.test/token"' });
    requests.push(path);
    return intercept(path, user) || new Response(layout.blobs.get(/sha256:.*/.exec(path)?.[0] ?? tagged));
  };
  const push = (...layers: string[]) => {
    const image = layout.image(layers.map(toBytes));
    tagged = layout.add({ manifests: [image] }).digest;
    return image;
  };
  push('base', 'old');
  const blobCache = new BlobCache(createMemoryDisks().open('images'));
  const node = {
    agent: { batch: async () => {} } as unknown as Agent,
    files: { unpack: async (id: string) => `/${id}` },
  };
  const store = new ImageStore(node, new BundledRegistry(async () => Response.json({ manifests: [] })), [], {
    outboundFetch,
    blobCache,
  });
  return { store, push, requests, layout, blobCache };
}

test('a pull follows a moved tag, and the old image can be removed by its id', async () => {
  const { store, push } = setUp();
  const old = await store.pull(name);
  const { config } = push('base', 'newer');
  expect(await store.get(name)).toBe(old);
  expect((await store.pull(name)).id).toBe(config.digest);
  expect((await store.get(name))?.id).toBe(config.digest);
  expect([...old.tags]).toEqual([]);
  await store.remove(old.id);
  expect(store.usedBytes()).toBe('basenewer'.length);
});

test('pinned layers outlive their image', async () => {
  const { store } = setUp();
  store.pin((await store.pull(name)).layers);
  await store.remove(name);
  expect([await store.list(), store.usedBytes()]).toEqual([[], 'baseold'.length]);
});

test('pulling an unchanged image requests only its tag, and needs the credentials again', async () => {
  const { store, requests } = setUp((path, user) => path !== '/token' && user !== 'jane' && failure(401));
  const image = await store.pull(name, login('jane'));
  requests.length = 0;
  expect(await store.pull(name, login('jane'))).toBe(image);
  expect(requests).toEqual(['/manifests/1']);
  await expect(store.pull(name)).rejects.toThrow('pull access denied');
  expect(await store.get(name)).toBe(image);
});

test('an imported image is present without a pull, and importing its name again replaces it', async () => {
  const { store, push, layout, blobCache, requests } = setUp();
  for (const image of [push('first'), push('second')]) {
    await loadImageArchive(await layout.archive([image]), 'own', blobCache);
    expect((await store.get('own'))?.id).toBe(image.config.digest);
  }
  expect(requests).toEqual([]);
});

test.each([401, 403, 404, 429])('after a %i the next credentials are tried, and renew later tokens', async (status) => {
  const { store, requests } = setUp((path, user) => path !== '/token' && user !== 'jane' && failure(status));
  expect((await store.pull(name, login('other', 'jane'))).layers).toHaveLength(2);
  expect(requests.filter((path) => path.startsWith('/blobs'))).toHaveLength(3);
});

const limited = () => failure(429, 'TOOMANYREQUESTS', 'slow\ndown', { 'retry-after': '60' });
const rateLimit = /429 Too Many Requests - Server message: toomanyrequests: slow down - Retry after 60 s/;

test.each([
  ['/token', rateLimit, limited],
  ['/manifests', rateLimit, limited],
  ['/blobs', rateLimit, limited],
  ['/token', /failed to fetch oauth token: .*auth\.test.*: 503/, () => failure(503)],
  ['/token', /contains no token/, () => Response.json({})],
  ['/manifests', /403 Forbidden/, () => new Response('<h1>Blocked</h1>', { status: 403, statusText: 'Forbidden' })],
  ['/manifests', /not JSON/, () => new Response('<h1>Sign in</h1>')],
  ['/manifests', /shop:1: not found/, () => failure(404)],
  ['/blobs', /could not fetch content: .*blobs\/sha256:\w+ not found/, () => failure(404)],
])('a failure of %s is reported as %s, not as denied access', async (prefix, expected, respond) => {
  const { store } = setUp((path, user) => (user === 'jane' ? path.startsWith(prefix) && respond() : failure(401)));
  const message = await store.pull(name, login('jane')).catch(String);
  expect(message).toMatch(expected);
  expect(message).not.toContain('denied');
});
