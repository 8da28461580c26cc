import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LocalNetwork } from '../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../base/env/node/node-env.ts';
import { realNow, ScaledClock } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { type StandaloneEtcd, startStandaloneEtcd } from '../../kubernetes/etcd/standalone.ts';
import { defaultClusterConfig } from '../config/config.ts';
import type { ClusterPlan } from '../config/plan.ts';
import { socketTo } from '../testing/local-server.ts';
import { holderKey, startExternalEtcd } from './external-etcd.ts';
import type { ClusterProcess } from './process.ts';

const endpoint = 'http://127.0.0.1:2379';
const refused = `${endpoint} does not answer: connection refused`;
let clock: ScaledClock;
let etcd: StandaloneEtcd;
/** Whether the etcd's process runs. */
let up: boolean;
/** Ends the watches that are open. */
let closeWatch: () => void;
let logged: string[];
let proxy: ClusterProcess;
let fetch: (path: string) => Promise<Response>;

async function etcdOf(holder: string): Promise<StandaloneEtcd> {
  const standalone = startStandaloneEtcd({ clock, random: systemRandom });
  await standalone.client.put(holderKey, holder);
  return standalone;
}

/** Relays a watch until `closeWatch` is called. */
async function responseTo(request: Request): Promise<{ status: number; body: ReadableStream<Uint8Array> | null }> {
  const { status, body } = await etcd.handler(request);
  if (!body || !request.url.endsWith('/v3/watch')) return { status, body };
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const ending = new AbortController();
  closeWatch = () => ending.abort();
  body.pipeTo(writable, { signal: ending.signal }).catch(() => {});
  return { status, body: readable };
}

beforeEach(async () => {
  // Shortens the retry interval.
  clock = new ScaledClock({ cluster: realNow(), real: realNow(), rate: 100 });
  etcd = await etcdOf('mine');
  up = true;
  logged = [];
  const server = socketTo(async (request) => {
    if (!up) return new Response(refused, { status: 503 });
    const { url, method } = request;
    const { body, ...response } = await responseTo(new Request(url, { method, body: await request.text() }));
    return new Response(body, response);
  });
  vi.stubGlobal('WebSocket', server);
  const config = { ...defaultClusterConfig, etcd: { external: { endpoints: [endpoint] }, holder: 'mine' } };
  const localServer = { url: 'ws://127.0.0.1:4173/bridge', key: 'key', cluster: 'one' };
  const plan: ClusterPlan = { config, credentials: [], localServer };
  const network = new LocalNetwork();
  const env = createNodeEnv('etcd-1', { network, clock, disk: createMemoryDisks().open('etcd-1') });
  proxy = await startExternalEtcd(env, plan, (text) => void logged.push(text));
  const client = network.for('kube-apiserver-1');
  fetch = (path) => client.fetch(`http://etcd-1:2379${path}`, { method: 'POST', body: '{"key":"YQ=="}' });
});
afterEach(async () => {
  await proxy.stop();
  clock.close();
  vi.unstubAllGlobals();
});

test('the proxy reports an outage and waits when etcd is killed', async () => {
  expect((await fetch('/v3/kv/range')).status).toBe(200);
  up = false;
  const response = await fetch('/v3/kv/range');
  expect([response.status, await response.text()]).toEqual([503, refused]);
  await expect.poll(() => logged.at(-1)).toBe(refused);
  up = true;
  await expect.poll(() => logged.at(-1)).toBe('');
  expect((await fetch('/v3/kv/range')).status).toBe(200);
});

test('an etcd that returns with other data gets no requests, and the proxy exits with the reason', async () => {
  up = false;
  await fetch('/v3/kv/range');
  etcd = await etcdOf('other');
  up = true;
  expect(await proxy.failed).toMatchObject({ message: `${endpoint} does not hold this sandbox any more` });
  expect((await fetch('/v3/kv/put')).status).toBe(503);
  expect((await etcd.client.range({ key: 'a' })).kvs).toEqual([]);
});

test('an outage between two requests is detected when a watch restarts', async () => {
  etcd = await etcdOf('other');
  expect((await fetch('/v3/watch')).status).toBe(503);
  expect(await proxy.failed).toMatchObject({ message: `${endpoint} does not hold this sandbox any more` });
});

test('an etcd adopted by another page is released even after the watch broke', async () => {
  await expect.poll(() => closeWatch).toBeDefined();
  closeWatch();
  await etcd.client.put(holderKey, 'other');
  expect(await proxy.failed).toMatchObject({ message: `${endpoint} does not hold this sandbox any more` });
});

test('an etcd adopted by another page is released immediately', async () => {
  await etcd.client.put(holderKey, 'other');
  expect(await proxy.failed).toMatchObject({ message: `${endpoint} does not hold this sandbox any more` });
  expect((await fetch('/v3/kv/put')).status).toBe(503);
});
