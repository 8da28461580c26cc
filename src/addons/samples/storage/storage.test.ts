import { describe, expect, test } from 'vitest';
import { readBytes } from '../../../base/lib/http/body.ts';
import type { ClientRequest } from '../../../base/lib/http/client.ts';
import { at, TestNetwork, unreachablePort } from '../../../base/lib/http/testing/test-network.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Program } from '../../addon.ts';
import { maxNames } from './directory.ts';
import { runObjectStore } from './object-store.ts';
import { maxContentBytes } from './storage.ts';
import { runUploads } from './uploads.ts';

const storePort = 9000;
const notText = new Uint8Array([0, 0xff, 0xfe, 10]);

/** Starts a program on a port of its own, since all containers of a TestNetwork share one address. */
async function start(
  network: TestNetwork,
  program: Program,
  port: number,
  env = {},
  files = new Map<string, string>(),
) {
  const synced = new Map<string, string>();
  const host = network.container({
    env,
    pod: { name: `pod-${port}` } as ContainerHost['pod'],
    onTerminate: () => {},
    accept: (_, take, options) => network.host.accept(port, take, options),
    read: async (path) => files.get(path),
    write: async (path, content) => void files.set(path, content),
    sync: async (path) => void synced.set(path, files.get(path)!),
  });
  await program(network.env, host, '');
  const send = (method: string, target: string, request: Partial<ClientRequest> = {}) =>
    network.fetch(port, { method, target, ...request });
  return { send, files, synced };
}

describe('uploads without a store', () => {
  const setUp = (files?: Map<string, string>) => start(new TestNetwork(), runUploads, 1, {}, files);

  test('stores, replaces, lists and deletes plain files in /data', async () => {
    const { send, files } = await setUp();
    for (const [name, body] of [
      ['b', 'old'],
      ['a', ''],
      ['b', 'nëw\n'],
    ])
      await send('PUT', `/files/${name}`, { body });
    expect(files.get('/data/b')).toBe('nëw\n');
    expect(await send('GET', '/files/b')).toMatchObject({ status: 200, body: 'nëw\n', headers: { 'x-pod': 'pod-1' } });
    expect(await send('GET', '/files/a')).toMatchObject({ status: 200, body: '' });
    expect((await send('GET', '/files/')).body).toBe('a\nb\n');
    await send('DELETE', '/files/b');
    expect((await send('GET', '/files/b')).status).toBe(404);
    expect((await send('GET', '/files')).body).toBe('a\n');
  });

  test('a new container serves the files in its volume', async () => {
    const first = await setUp();
    await first.send('PUT', '/files/a', { body: 'kept' });
    expect((await (await setUp(first.files)).send('GET', '/files/a')).body).toBe('kept');
  });

  test('lists all of several concurrent uploads', async () => {
    const network = new TestNetwork();
    const { send } = await start(network, runUploads, 1);
    const uploads = ['a', 'b', 'c'].map((name) => network.start(1, { method: 'PUT', target: `/files/${name}` }));
    await network.simulation.finish(Promise.all(uploads));
    expect((await send('GET', '/files/')).body).toBe('a\nb\nc\n');
  });

  test.each([
    ['PUT', '/files/../etc/passwd', 'x', 400],
    ['PUT', '/files/.index', 'x', 400],
    ['PUT', `/files/${'a'.repeat(101)}`, 'x', 400],
    ['PUT', '/other/a', 'x', 404],
    ['PUT', '/files/', 'x', 405],
    ['POST', '/files/a', 'x', 405],
    ['PUT', '/files/large', 'x'.repeat(maxContentBytes + 1), 413],
    ['PUT', '/files/binary', notText, 415],
  ])('refuses %s %s', async (method, target, body, status) => {
    const { send, files } = await setUp();
    expect((await send(method, target, { body })).status).toBe(status);
    expect(files.size).toBe(0);
  });

  test('a full directory accepts only replacements', async () => {
    const index = Array.from({ length: maxNames }, (_, number) => `${number}\n`).join('');
    const { send } = await setUp(new Map([['/data/.index', index]]));
    expect((await send('PUT', '/files/new')).status).toBe(507);
    expect((await send('PUT', '/files/7')).status).toBe(200);
  });
});

describe('the object store', () => {
  test('separates buckets, and takes a slash as part of the key', async () => {
    const { send } = await start(new TestNetwork(), runObjectStore, storePort, { BUCKETS: 'one,two' });
    for (const key of ['a', 'a/b']) await send('PUT', `/one/${key}`, { body: key });
    expect((await send('GET', '/one/')).body).toBe('a\na/b\n');
    expect((await send('GET', '/one/a/b')).body).toBe('a/b');
    expect((await send('GET', '/two/a')).status).toBe(404);
    expect((await send('PUT', '/three/a')).body).toContain('no such bucket');
  });

  test('an acknowledged object survives the loss of unsynced writes', async () => {
    const before = await start(new TestNetwork(), runObjectStore, storePort);
    await before.send('PUT', '/uploads/a', { body: 'kept' });
    const after = await start(new TestNetwork(), runObjectStore, storePort, {}, before.synced);
    expect((await after.send('GET', '/uploads/a')).body).toBe('kept');
  });

  test('requires its token, except for the health check', async () => {
    const { send } = await start(new TestNetwork(), runObjectStore, storePort, { TOKEN: 'right\n' });
    expect((await send('GET', '/uploads/')).status).toBe(403);
    expect((await send('GET', '/uploads/', { headers: { 'x-auth-token': 'wrong' } })).status).toBe(403);
    expect((await send('GET', '/uploads/', { headers: { 'x-auth-token': 'right' } })).status).toBe(200);
    expect((await send('GET', '/healthz')).status).toBe(200);
  });

  test('delays requests by LATENCY', async () => {
    const network = new TestNetwork();
    const { send } = await start(network, runObjectStore, storePort, { LATENCY: '2s' });
    const before = network.env.clock.now();
    await send('GET', '/uploads/');
    expect(network.env.clock.now() - before).toBeGreaterThanOrEqual(2000);
  });

  test.each([{ BUCKETS: '../etc' }, { LATENCY: 'slow' }])('does not start with %j', async (env) => {
    await expect(start(new TestNetwork(), runObjectStore, storePort, env)).rejects.toThrow(Object.keys(env)[0]);
  });
});

describe('uploads with a store', () => {
  const settings = { STORE_URL: `http://objects:${storePort}/uploads`, STORE_TOKEN: 'right' };

  test('replicas share any bytes, and write no files', async () => {
    const network = new TestNetwork();
    await start(network, runObjectStore, storePort, { TOKEN: 'right' });
    const writer = await start(network, runUploads, 1, settings);
    const reader = await start(network, runUploads, 2, settings);
    await writer.send('PUT', '/files/photo', { body: notText });
    const download = network.client.request(at(2), { target: '/files/photo' }).then(readBytes);
    expect(await network.simulation.finish(download)).toEqual(notText);
    expect((await reader.send('GET', '/files/')).body).toBe('photo\n');
    await reader.send('DELETE', '/files/photo');
    expect((await writer.send('GET', '/files/photo')).status).toBe(404);
    expect(writer.files.size).toBe(0);
  });

  test.each([
    [{ STORE_TOKEN: 'wrong' }, '403 the header X-Auth-Token is missing or wrong'],
    [{ STORE_URL: `objects:${storePort}/typo` }, '404 no such bucket'],
    [{ STORE_URL: 'objects:81/uploads' }, 'connection refused'],
    [{ STORE_URL: `objects:${unreachablePort}/uploads` }, 'no response within 3s'],
  ])('reports a failure of the store, and stays healthy: %j', async (mistake, cause) => {
    const network = new TestNetwork();
    await start(network, runObjectStore, storePort, { TOKEN: 'right' });
    const { send } = await start(network, runUploads, 1, { ...settings, ...mistake });
    for (const method of ['GET', 'PUT'])
      expect(await send(method, '/files/a')).toMatchObject({ status: 503, body: expect.stringContaining(cause) });
    expect((await send('GET', '/healthz')).status).toBe(200);
  });
});
